// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package candidacy

// FieldError reports an invalid field of candidate.Config. It keeps the names of fields apart from the rest of the message, so that a
// command can print the names of its flags instead.
type FieldError struct {
	// Field is the name of the invalid field.
	Field string
	// Problem is the part of the message that follows the field's name, such as "-1s must be positive".
	Problem error
	// OtherField and OtherValue end the message if Field was compared with another field. Otherwise they are empty.
	OtherField, OtherValue string
}

func (e *FieldError) Error() string {
	message := e.Field + " " + e.Problem.Error()
	if e.OtherField != "" {
		message += " " + e.OtherField + " " + e.OtherValue
	}
	return message
}

func (e *FieldError) Unwrap() error { return e.Problem }
