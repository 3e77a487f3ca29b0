package resource

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Refs are the branches of one environment, in canonical form.
type Refs struct{ Desired, Observed string }

// RefOverrides are branches that the caller asks for; "" is no override.
type RefOverrides struct{ Desired, Observed, Candidate string }

// Refs returns the branches of an environment. An override takes precedence over the Environment's setting, and that over the
// Project's template (docs/spec/documents.md).
func (p *Project) Refs(e *Environment, o RefOverrides) (Refs, error) {
	desired, err := CanonicalRef(cmp.Or(o.Desired, e.DesiredRef, expand(p.DesiredTemplate, e.Name)))
	if err != nil {
		return Refs{}, fmt.Errorf("desired ref of %s: %w", e.Name, err)
	}
	observed, err := CanonicalRef(cmp.Or(o.Observed, e.ObservedRef, expand(p.ObservedTemplate, e.Name)))
	if err != nil {
		return Refs{}, fmt.Errorf("observed ref of %s: %w", e.Name, err)
	}
	if desired == observed {
		return Refs{}, fmt.Errorf("the desired and the observed ref of %s are both %q; give them different names", e.Name, desired)
	}
	return Refs{desired, observed}, nil
}

// CandidateRef resolves the branch of a change under review. An override is taken as it is.
func (p *Project) CandidateRef(e *Environment, o RefOverrides, operation, id string) (string, error) {
	ref := o.Candidate
	if ref == "" {
		ref = expand(cmp.Or(e.CandidateTemplate, p.CandidateTemplate), e.Name)
		ref = strings.ReplaceAll(ref, "{operation}", operation)
		ref = strings.ReplaceAll(ref, "{id}", id)
	}
	ref, err := CanonicalRef(ref)
	if err != nil {
		return "", fmt.Errorf("candidate ref of %s: %w", e.Name, err)
	}
	return ref, nil
}

// LeaseRef resolves the branch of the lease store of an environment, "" when leases are off.
func (p *Project) LeaseRef(environment string) (string, error) {
	if p.LeaseTemplate == "" {
		return "", nil
	}
	ref := expand(p.LeaseTemplate, environment)
	if strings.Contains(ref, "{unit}") {
		return "", fmt.Errorf("the lease ref %q: one branch per Unit is not supported; remove {unit}", p.LeaseTemplate)
	}
	ref, err := CanonicalRef(ref)
	if err != nil {
		return "", fmt.Errorf("lease ref: %w", err)
	}
	return ref, nil
}

func expand(template, environment string) string {
	return strings.ReplaceAll(template, "{environment}", environment)
}

// CanonicalRef returns a branch name without refs/heads/. It returns an error if the name is not a valid Git branch, or is reserved
// for gitopsctr (docs/spec/documents.md).
func CanonicalRef(name string) (string, error) {
	short := strings.TrimPrefix(name, "refs/heads/")
	switch {
	case short == "":
		return "", fmt.Errorf("the ref is empty")
	case strings.HasPrefix(short, "refs/"):
		return "", fmt.Errorf("%s is not a branch; use a branch name", shape.Quote(name))
	case short == "HEAD" || strings.HasPrefix(short, "-"):
		return "", fmt.Errorf("%s cannot be a branch here; use another name", shape.Quote(name))
	}
	for _, reserved := range []string{"gitopsctr/pins", "gitopsctr/owners", "gitopsctr/locks", "gitopsctr/holds"} {
		if short == reserved || strings.HasPrefix(short, reserved+"/") {
			return "", fmt.Errorf("%s is reserved; use a name outside %s", shape.Quote(name), reserved)
		}
	}
	if why := refError(short); why != "" {
		return "", fmt.Errorf("%s is not a valid branch name: %s", shape.Quote(name), why)
	}
	return short, nil
}

// refError returns the rule of git check-ref-format that a branch name breaks, or "".
func refError(name string) string {
	if !utf8.ValidString(name) {
		return "it is not valid UTF-8"
	}
	for part := range strings.SplitSeq(name, "/") {
		switch {
		case part == "":
			return "it has an empty part"
		case strings.HasPrefix(part, "."):
			return "a part starts with a dot"
		case strings.HasSuffix(part, ".lock"):
			return "a part ends in .lock"
		}
	}
	switch {
	case strings.Contains(name, ".."):
		return `it contains ".."`
	case strings.Contains(name, "@{"):
		return `it contains "@{"`
	case strings.HasSuffix(name, "."):
		return "it ends in a dot"
	}
	if i := strings.IndexFunc(name, func(r rune) bool { return r < ' ' || r == 0x7f || strings.ContainsRune(` ~^:?*[\`, r) }); i >= 0 {
		return fmt.Sprintf("it contains %q", name[i:i+1])
	}
	return ""
}

// literalRef is the rule for the desired and observed branch names of an Environment, which must not contain placeholders.
var literalRef = &shape.Rule{Pattern: `^[^{}]*$`, Description: "a branch name (placeholders are only for the Project's refs and for candidate)",
	OK: func(s string) bool { return !strings.ContainsAny(s, "{}") }}

// A RefRole names the purpose of a branch for CheckDistinct.
type RefRole struct{ Role, Ref string }

// CheckDistinct checks that no two roles share a branch. Empty refs are left out.
func CheckDistinct(roles ...RefRole) error {
	for i, r := range roles {
		if r.Ref == "" {
			continue
		}
		if j := slices.IndexFunc(roles[:i], func(e RefRole) bool { return e.Ref == r.Ref }); j >= 0 {
			return fmt.Errorf("the %s and the %s ref are both %q; give them different names", roles[j].Role, r.Role, r.Ref)
		}
	}
	return nil
}
