package changeset

import (
	"strings"
	"unicode"
)

// An Affix identifies the beginning or the end of a string.
type Affix struct {
	// Length is in bytes.
	Length int    `json:"length"`
	Digest string `json:"digest"`
}

func affixOf(text string) Affix { return Affix{Length: len(text), Digest: digestOf(String(text))} }

// redaction is the text with which a Redactor replaces a secret.
const redaction = "***"

// aroundSecrets returns the parts of a string before its first and after its last secret, or nil if it has to match any value.
// Everyday words become secrets too, for example in a SOPS file, and must not exempt a whole image from the review. A longer text
// may hold values that are derived from the secret, so it has no such parts.
func aroundSecrets(v Value, redact Redactor) *[2]Affix {
	if v.unknown || v.sensitive || v.scalar == nil || strings.ContainsFunc(v.scalar.Text, unicode.IsSpace) {
		return nil
	}
	// The characters next to an encoded secret depend on it.
	encoding := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("+/=", r) }
	text := redact(v.scalar.Text)
	prefix, _, _ := strings.Cut(text, redaction)
	suffix := text[strings.LastIndexByte(text, '*')+1:]
	prefix, suffix = strings.TrimRightFunc(prefix, encoding), strings.TrimLeftFunc(suffix, encoding)
	if prefix == "" && suffix == "" {
		return nil
	}
	return &[2]Affix{affixOf(prefix), affixOf(suffix)}
}

// matchesAround compares the ends of a value in clear, because the run that applies a plan may know other secrets.
func matchesAround(ends [2]Affix, v Value) bool {
	if v.scalar == nil {
		return false
	}
	text, prefix, suffix := v.scalar.Text, ends[0].Length, ends[1].Length
	return min(prefix, suffix) >= 0 && prefix <= len(text)-suffix && ends == [2]Affix{affixOf(text[:prefix]), affixOf(text[len(text)-suffix:])}
}
