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

package coordinator

import (
	"io"
	"slices"
	"time"

	"github.com/go-logr/logr"
	uberzap "go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/lease-coordinator/coordinator/internal/console"
)

// newLogger returns a logger, and a function that changes its verbosity.
func newLogger(w io.Writer, format string, verbosity int) (logger logr.Logger, setVerbosity func(int)) {
	config := uberzap.NewProductionEncoderConfig()
	config.EncodeTime = func(t time.Time, e zapcore.PrimitiveArrayEncoder) {
		e.AppendString(t.UTC().Format("2006-01-02T15:04:05.000000Z"))
	}
	config.EncodeLevel = func(l zapcore.Level, e zapcore.PrimitiveArrayEncoder) {
		// zap has no name for the levels below its own debug, which logr's higher verbosities are.
		e.AppendString(max(l, zapcore.DebugLevel).String())
	}
	encoder := zapcore.NewConsoleEncoder(config)
	if format == "json" {
		encoder = zapcore.NewJSONEncoder(config)
	}
	level := uberzap.NewAtomicLevel()
	// logr's verbosity counts up, zap's level down.
	setVerbosity = func(verbosity int) { level.SetLevel(zapcore.Level(-verbosity)) }
	setVerbosity(verbosity)
	withLazyValues := uberzap.WrapCore(func(c zapcore.Core) zapcore.Core { return lazyValues{Core: c} })
	return zap.New(zap.WriteTo(escaping{w}), zap.Encoder(encoder), zap.Level(level), zap.StacktraceLevel(zapcore.PanicLevel),
		zap.RawZapOpts(withLazyValues)), setVerbosity
}

// lazyValues encodes the values of a logger when something is logged. controller-runtime makes a logger for each reconciliation, and
// nearly all of these have nothing to say. To encode their values was a third of what a coordinator allocated.
type lazyValues struct {
	zapcore.Core
	values []zapcore.Field
}

// With implements zapcore.Core.
func (l lazyValues) With(values []zapcore.Field) zapcore.Core {
	return lazyValues{l.Core, slices.Concat(l.values, values)}
}

// Check implements zapcore.Core.
func (l lazyValues) Check(e zapcore.Entry, checked *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if !l.Enabled(e.Level) {
		return checked
	}
	return checked.AddCore(e, l)
}

// Write implements zapcore.Core.
func (l lazyValues) Write(e zapcore.Entry, values []zapcore.Field) error {
	return l.Core.Write(e, slices.Concat(l.values, values))
}

// escaping escapes characters in text from objects that would move the reader's cursor or reverse a line. zap escapes only ASCII.
type escaping struct{ io.Writer }

// Write implements io.Writer.
func (w escaping) Write(lines []byte) (int, error) {
	if _, err := w.Writer.Write(console.Escaped(lines)); err != nil {
		return 0, err
	}
	return len(lines), nil
}
