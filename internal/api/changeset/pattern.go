package changeset

import (
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// digestSize is the length of a value's digest in bytes. It is short because a record has to fit into a pull request comment.
const digestSize = 9

// A Pattern is the stored form of a Value. Exactly one field is set; the zero Pattern matches nothing.
type Pattern struct {
	// Any stands for an unknown or sensitive value.
	Any bool `json:"any,omitempty"`
	// Digest identifies a value that has no unknown or sensitive parts.
	Digest string `json:"digest,omitempty"`
	// Around identifies a string such as an image or a URL by its parts before and after the secrets in it.
	Around *[2]Affix `json:"around,omitempty"`
	// Fields and Items describe an object or list that has unknown or sensitive parts.
	Fields map[string]Pattern `json:"fields,omitempty"`
	Items  []Pattern          `json:"items,omitempty"`
}

// patternOf returns the pattern to record for a value. The pattern reveals no secret, and matches any value in place of an unknown part.
func patternOf(v Value, redact Redactor) Pattern {
	hidden := func(part Value) bool { return part.unknown || part.secret(redact) }
	var p Pattern
	switch {
	case hidden(v):
		p.Around = aroundSecrets(v, redact)
		p.Any = p.Around == nil
	case !v.contains(hidden):
		p.Digest = digestOf(v)
	case v.fields != nil:
		p.Fields = map[string]Pattern{}
		for key, field := range v.fields {
			p.Fields[key] = patternOf(field, redact)
		}
	default:
		for _, item := range v.items {
			p.Items = append(p.Items, patternOf(item, redact))
		}
	}
	return p
}

func digestOf(v Value) string {
	sum := sha256.Sum256(document.CanonicalJSON(v.node()))
	return base64.RawURLEncoding.EncodeToString(sum[:digestSize])
}

func (p Pattern) matches(v Value) bool {
	switch {
	case p.Any:
		return true
	case p.Around != nil:
		return matchesAround(*p.Around, v)
	case p.Fields != nil:
		return v.objectOrNull() && p.matchesFields(v.fields)
	case p.Items != nil:
		return len(p.Items) == len(v.items) && p.matchesItems(v.items)
	}
	return p.Digest != "" && v.Known() && p.Digest == digestOf(v)
}

func (p Pattern) matchesFields(fields map[string]Value) bool {
	for key := range fields {
		if _, expected := p.Fields[key]; !expected {
			return false
		}
	}
	for key, field := range p.Fields {
		if !field.matches(fields[key]) {
			return false
		}
	}
	return true
}

// matchesItems reports whether each item can be paired with a different pattern. Order is ignored because Terraform prints sets as lists
// and sorts them again once their values are known.
//
// An item may match several patterns, so taking the first free one is not enough. If the pattern for an item is taken, pair tries to move
// the item that has it to another pattern (bipartite matching by augmenting paths).
func (p Pattern) matchesItems(items []Value) bool {
	paired := map[int]int{} // the index of the item, by the index of its pattern
	var pair func(item int, tried map[int]bool) bool
	pair = func(item int, tried map[int]bool) bool {
		for offset := range p.Items {
			i := (item + offset) % len(p.Items) // start at the same index, because most items keep their place
			if tried[i] || !p.Items[i].matches(items[item]) {
				continue
			}
			tried[i] = true
			if other, taken := paired[i]; !taken || pair(other, tried) {
				paired[i] = item
				return true
			}
		}
		return false
	}
	for item := range items {
		if !pair(item, map[int]bool{}) {
			return false
		}
	}
	return true
}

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
