package document

import (
	"math"
	"slices"
	"strconv"
)

func isFinite(f float64) bool { return !math.IsNaN(f) && !math.IsInf(f, 0) }

// appendFloat appends the shortest digits that read back as f, which must be finite. It uses an exponent if the decimal exponent is
// below -4 or at least 16, and otherwise always writes a decimal point (docs/spec/documents.md).
func appendFloat(b []byte, f float64) []byte {
	if abs := math.Abs(f); f != 0 && (abs < 1e-4 || abs >= 1e16) {
		return strconv.AppendFloat(b, f, 'e', -1, 64)
	}
	start := len(b)
	b = strconv.AppendFloat(b, f, 'f', -1, 64)
	if slices.Contains(b[start:], '.') {
		return b
	}
	return append(b, ".0"...)
}

// appendJSONFloat appends f as JSON. Non-finite numbers are spelled as in the Python implementation.
func appendJSONFloat(b []byte, f float64) []byte {
	switch {
	case math.IsNaN(f):
		return append(b, "NaN"...)
	case math.IsInf(f, 1):
		return append(b, "Infinity"...)
	case math.IsInf(f, -1):
		return append(b, "-Infinity"...)
	}
	return appendFloat(b, f)
}

// appendYAMLFloat appends f so that YAML 1.1 reads it as a float: a mantissa without point gets ".0" before its exponent.
func appendYAMLFloat(b []byte, f float64) []byte {
	switch {
	case math.IsNaN(f):
		return append(b, ".nan"...)
	case math.IsInf(f, 1):
		return append(b, ".inf"...)
	case math.IsInf(f, -1):
		return append(b, "-.inf"...)
	}
	start := len(b)
	b = appendFloat(b, f)
	for i := start; i < len(b); i++ {
		switch b[i] {
		case '.':
			return b
		case 'e':
			exponent := string(b[i:])
			return append(append(b[:i], ".0"...), exponent...)
		}
	}
	return b
}
