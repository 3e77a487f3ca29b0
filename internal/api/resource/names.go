package resource

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// The rules of docs/spec/documents.md, and of the digests and revisions that documents hold.
var (
	NameRule = &shape.Rule{Pattern: `^[a-z0-9][a-z0-9-]*$`, OK: isName,
		Description: "a name: lower-case letters, digits and dashes, starting with a letter or digit"}
	IdentifierRule = &shape.Rule{Pattern: `^[a-z0-9][a-z0-9-]{0,62}$`, OK: isIdentifier,
		Description: "an identifier: 1 to 63 lower-case letters, digits and dashes, starting with a letter or digit"}
	QualifiedNameRule = &shape.Rule{Pattern: `^[a-z0-9][a-z0-9-]*(/[a-z0-9][a-z0-9-]*)*$`, OK: isQualifiedName,
		Description: `a qualified name such as "app" or "stack/app"`}
	ObjectIDRule = &shape.Rule{Pattern: `^[0-9a-f]{40}$`, OK: IsRevision,
		Description: "a full Git object id: 40 lower-case hexadecimal digits"}
	sha256Digest = &shape.Rule{Pattern: `^sha256:[0-9a-f]{64}$`, OK: isDigest,
		Description: "a digest: sha256: and 64 lower-case hexadecimal digits"}
	anyDigest = shape.Pattern(`^[a-z0-9]+:[0-9a-f]{64}$`,
		"a digest: an algorithm, a colon and 64 lower-case hexadecimal digits")
	NonEmptyRule = &shape.Rule{Pattern: `^[\s\S]`, Description: "a non-empty string", OK: func(s string) bool { return s != "" }}
	kindName     = shape.Pattern(`^[A-Z][A-Za-z0-9]*$`,
		"a kind: letters and digits, starting with a capital")
	apiVersion  = shape.Pattern(`^[^/]+/[^/]+$`, "an API version such as unit.gitopsctr.io/v1")
	jsonPointer = shape.Pattern(`^(/([^~]|~[01])*)?$`,
		`a JSON Pointer: empty, or "/" and keys separated by "/" ("~" is written ~0, "/" is written ~1)`)
	SourcePathRule = shape.Compiled(shape.Rule{Pattern: `^[^/]`, Not: `(^|/)\.\.(/|$)`,
		Description: `a path inside the repository: relative, not empty, without ".."`})
	// rootedPath is sourcePath for the fields that start at the repository's root.
	rootedPath = shape.Compiled(shape.Rule{Pattern: SourcePathRule.Pattern, Not: SourcePathRule.Not,
		Description: `a path that starts at the repository's root: not empty, without a leading "/" and without ".."`})
	portablePath = shape.Compiled(shape.Rule{Pattern: `^[^/\\]+(/[^/\\]+)*$`, Not: `(^|/)\.\.?(/|$)`,
		Description: `a relative path with "/" between its parts, without "." and ".." parts`})
	gitRevision   = shape.Pattern(`^[A-Za-z0-9][A-Za-z0-9._/-]*$`, "a Git revision: a branch, a tag or a commit id")
	gitRepository = &shape.Rule{Pattern: `^[^\s\x00]+$`, Description: "a repository address without blanks",
		OK: func(s string) bool { return s != "" && !strings.ContainsAny(s, " \t\r\n\v\f\x00") }}
	projectName = shape.Compiled(shape.Rule{Pattern: `^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?(\.[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*$`,
		Longest: 253, Description: "a DNS name: labels of lower-case letters, digits and dashes, joined by dots, 253 characters at most"})
	environmentTemplate = shape.Pattern(`^[^{}]*(\{environment\}[^{}]*)+$`,
		"a ref template: it must contain {environment}, and no other braces")
	candidateTemplate = shape.Pattern(`^([^{}]|\{(environment|id|operation)\})*\{environment\}([^{}]|\{(environment|id|operation)\})*$`,
		"a candidate ref template: it must contain {environment}, may contain {id} and {operation}, and no other braces")
	leaseTemplate = shape.Pattern(`^([^{}]|\{(environment|unit)\})+$`,
		"a lease ref template: {environment} is the only placeholder, and no other braces")
)

// CheckName checks a local name: of a Unit, an environment, or one part of a qualified name (docs/spec/documents.md).
func CheckName(s string) error { return NameRule.Check(s) }

// CheckUID checks a UID, a partition, or the name of a Stack, a StackTemplate, a parameter or a Unit template.
func CheckUID(s string) error { return IdentifierRule.Check(s) }

// CheckQualifiedName checks local names joined by "/".
func CheckQualifiedName(s string) error { return QualifiedNameRule.Check(s) }

// ExternalName returns the name by which other environments know a Unit: "shared:dns". No qualified name contains a colon.
// Without an environment it returns the Unit's own name.
func ExternalName(environment, unit string) string {
	if environment == "" {
		return unit
	}
	return environment + ":" + unit
}

// SplitExternal is the inverse of ExternalName.
func SplitExternal(name string) (environment, unit string) {
	if environment, unit, ok := strings.Cut(name, ":"); ok {
		return environment, unit
	}
	return "", name
}

// IsExternal reports whether a name refers to a Unit of another environment.
func IsExternal(name string) bool { return strings.Contains(name, ":") }

// IsRevision reports whether s is a full commit id: 40 lower-case hexadecimal digits.
func IsRevision(s string) bool { return len(s) == 40 && isHex(s) }

func isName(s string) bool {
	if s == "" || s[0] == '-' {
		return false
	}
	for i := range len(s) {
		isLetter := s[i] >= 'a' && s[i] <= 'z'
		if !isLetter && !isDigit(s[i]) && s[i] != '-' {
			return false
		}
	}
	return true
}

func isIdentifier(s string) bool { return len(s) <= 63 && isName(s) }

func isQualifiedName(s string) bool {
	for part := range strings.SplitSeq(s, "/") {
		if !isName(part) {
			return false
		}
	}
	return true
}

func isHex(s string) bool {
	for i := range len(s) {
		isHexLetter := s[i] >= 'a' && s[i] <= 'f'
		if !isHexLetter && !isDigit(s[i]) {
			return false
		}
	}
	return true
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func isDigest(s string) bool {
	hex, ok := strings.CutPrefix(s, "sha256:")
	return ok && len(hex) == 64 && isHex(hex)
}
