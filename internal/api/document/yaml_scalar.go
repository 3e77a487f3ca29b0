package document

import (
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
)

// yamlBool reads one of the words that resolve to a boolean, in any case.
func yamlBool(s string) (value, ok bool) {
	switch strings.ToLower(s) {
	case "yes", "true", "on":
		return true, true
	case "no", "false", "off":
		return false, true
	}
	return false, false
}

// yamlInt converts a YAML 1.1 integer, in any base, to decimal digits. It returns false if s is not an integer or has no digits, like
// "0x_".
func yamlInt(s string) (string, bool) {
	if !intPattern.MatchString(s) {
		return "", false
	}
	s = strings.ReplaceAll(s, "_", "")
	digits := trimSign(s)
	sign := ""
	if s[0] == '-' {
		sign = "-"
	}
	if digits[0] != '0' && span(digits, isDigit) == len(digits) {
		return sign + digits, true
	}
	value := new(big.Int)
	ok := true
	switch {
	case strings.HasPrefix(digits, "0b"):
		value, ok = value.SetString(digits[2:], 2)
	case strings.HasPrefix(digits, "0x"):
		value, ok = value.SetString(digits[2:], 16)
	case digits[0] == '0':
		value, ok = value.SetString(digits, 8)
	case strings.Contains(digits, ":"):
		for part := range strings.SplitSeq(digits, ":") {
			next, isNumber := new(big.Int).SetString(part, 10)
			if !isNumber {
				return "", false
			}
			value.Add(value.Mul(value, big.NewInt(60)), next)
		}
	}
	if !ok || value.Sign() == 0 {
		return "0", ok
	}
	return sign + value.String(), true
}

// taggedInt normalizes the value of an !!int tag, which allows surrounding spaces and the prefix 0o.
func taggedInt(s string) string {
	s = strings.TrimSpace(s)
	sign := s[:len(s)-len(trimSign(s))]
	if digits := trimSign(s); len(digits) > 2 && strings.EqualFold(digits[:2], "0o") {
		return sign + "0" + digits[2:]
	}
	return s
}

// yamlFloat reads a float scalar, or any decimal number after a !!float tag. The result may be infinite or NaN.
func yamlFloat(s string) (float64, bool) {
	s = strings.ReplaceAll(s, "_", "")
	digits := strings.ToLower(trimSign(s))
	sign := 1.0
	if strings.HasPrefix(s, "-") {
		sign = -1
	}
	switch digits {
	case ".inf":
		return math.Inf(int(sign)), true
	case ".nan":
		return math.NaN(), true
	}
	parts := strings.Split(digits, ":")
	total := 0.0
	base := 1.0
	for _, part := range slices.Backward(parts) {
		value, ok := decimalFloat(part)
		if !ok {
			return 0, false
		}
		if len(parts) == 1 {
			return sign * value, true
		}
		total += value * base
		base *= 60
	}
	return sign * total, true
}

func decimalFloat(s string) (float64, bool) {
	if strings.Trim(s, "0123456789.e+-") != "" {
		return 0, false
	}
	value, err := strconv.ParseFloat(s, 64)
	if err != nil && !math.IsInf(value, 0) {
		return 0, false
	}
	return value, true
}

// yamlSurprise explains a plain scalar that YAML 1.1 reads unexpectedly, or returns "".
func yamlSurprise(s string, tag scalarTag) string {
	switch tag {
	case tagBool:
		if c := s[0] | 0x20; c != 't' && c != 'f' { // neither true nor false, in any case
			value, _ := yamlBool(s)
			return "plain " + s + " is read as the boolean " + strconv.FormatBool(value)
		}
	case tagInt:
		digits := trimSign(s)
		leadingZero := len(digits) > 1 && digits[0] == '0'
		switch {
		case strings.Contains(s, ":"):
			return "plain " + s + " is read as a base 60 number"
		case leadingZero && digits[1] != 'x' && digits[1] != 'b':
			return "plain " + s + " is read as an octal number"
		}
		if value, ok := yamlInt(s); ok && value != s {
			return "plain " + s + " is read as the number " + value
		}
	case tagFloat:
		if strings.Contains(s, ":") {
			return "plain " + s + " is read as a base 60 number"
		}
		value, ok := yamlFloat(s)
		if !ok || !isFinite(value) {
			return ""
		}
		if string(appendFloat(nil, value)) != s && string(appendYAMLFloat(nil, value)) != s {
			return "plain " + s + " is read as the number " + string(appendFloat(nil, value))
		}
	case tagString:
		if yaml12Float.MatchString(s) {
			return "plain " + s + " is read as a string, since the exponent of a number needs a sign and the number a point"
		}
	}
	return ""
}

// yaml12Float matches scalars such as 1e5 and 1.5e3, which only YAML 1.2 reads as numbers.
var yaml12Float = anyOf(`[-+]?\d+\.?\d*[eE][-+]?\d+`)
