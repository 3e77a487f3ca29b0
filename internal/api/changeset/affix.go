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

// aroundSecrets returns the prefix of a string before its first secret and the suffix after its last, so that a review still covers those
// parts. For example, if a SOPS file makes the word "shop" a secret, the registry and the tag of "ghcr.io/acme-shop-api:1.4" must still
// match.
//
// It returns nil if there are no such parts. It also returns nil for text with white space, which may hold values derived from the
// secret.
func aroundSecrets(v Value, redact Redactor) *[2]Affix {
	if v.unknown || v.sensitive || v.scalar == nil {
		return nil
	}
	if strings.ContainsFunc(v.scalar.Text, unicode.IsSpace) {
		return nil
	}
	// If the secret is part of a base64 text, the characters next to it depend on the secret, so they are left out too.
	isBase64 := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("+/=", r) }
	text := redact(v.scalar.Text)
	prefix, _, _ := strings.Cut(text, redaction)
	suffix := text[strings.LastIndexByte(text, '*')+1:]
	prefix = strings.TrimRightFunc(prefix, isBase64)
	suffix = strings.TrimLeftFunc(suffix, isBase64)
	if prefix == "" && suffix == "" {
		return nil
	}
	return &[2]Affix{affixOf(prefix), affixOf(suffix)}
}

// matchesAround reports whether a value has the recorded prefix and suffix. It does not redact the value first, because the run that
// applies a plan may know other secrets than the run that recorded it.
func matchesAround(ends [2]Affix, v Value) bool {
	if v.scalar == nil {
		return false
	}
	text := v.scalar.Text
	prefix, suffix := ends[0].Length, ends[1].Length
	fits := min(prefix, suffix) >= 0 && prefix <= len(text)-suffix
	return fits && ends == [2]Affix{affixOf(text[:prefix]), affixOf(text[len(text)-suffix:])}
}
