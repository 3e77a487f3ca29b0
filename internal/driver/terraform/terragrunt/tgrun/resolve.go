package tgrun

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A Resolution is the result of Resolve. It lists the substitutes that a command really uses, and the parts of the configuration that
// depend on them.
type Resolution struct {
	Substitutes []Substitute
	// Inputs are the entries of the unit's inputs that depend on a substitute.
	Inputs []Input
	// BeyondInputs reports that other parts of the configuration, such as a generate block, may depend on a substitute too.
	BeyondInputs bool
}

// A Substitute describes values that stand in for outputs of one dependency, because the real values are not known. That happens if the
// dependency has not been deployed yet, or if its pending apply will change the outputs.
type Substitute struct {
	// Dependency is the dependency's directory in the repository.
	Dependency string
	Kind       SubstituteKind
	// Outputs names the substituted outputs. It is empty if their names are not known.
	Outputs []string
	// Cause is the error of reading the real outputs, or "".
	Cause string
}

// String describes the substitute for a message.
func (s Substitute) String() string {
	text := map[SubstituteKind]string{Mock: "mock outputs", Absent: "mock outputs", Old: "old outputs", Placeholder: "placeholders for outputs"}[s.Kind]
	text += " of the dependency " + s.Dependency
	if len(s.Outputs) > 0 {
		text += " (" + strings.Join(s.Outputs, ", ") + ")"
	}
	return text
}

// IsMock reports whether the values come from mock_outputs.
func (s Substitute) IsMock() bool { return s.Kind == Mock || s.Kind == Absent }

// Refusal returns the error of a command that needs the real outputs.
func (s Substitute) Refusal(command string) error {
	return &driver.Error{Op: "terragrunt " + command,
		Detail: strings.TrimSpace("it would use " + s.String() + ", and mock outputs are never applied\n" + s.Cause),
		Fix:    "deploy " + s.Dependency + " first, or give it these outputs and remove skip_outputs; nothing was applied"}
}

// A SubstituteKind says where a substitute's values come from.
type SubstituteKind int

// The kinds of substitutes.
const (
	// Mock values come from mock_outputs.
	Mock SubstituteKind = iota
	// Absent values are mock outputs too, for outputs or keys that neither the dependency's state nor its plan has.
	Absent
	// Old values are the stored ones, which a pending apply replaces with values that are not known yet.
	Old
	// Placeholder values stand for such outputs if there is neither an old nor a mock value.
	Placeholder
)

// Planned holds the pending output changes of units, by their path in the repository.
type Planned map[string][]config.OutputChange

// An Input is an entry of inputs that is not fully known.
type Input struct {
	Name string
	// Value has placeholders for all unknown parts. Given, which terraform receives, has them only where there is no substitute.
	Value, Given *document.Node
}

// Resolve decides which outputs the next Run gets, and finds out which substitutes matter to the command.
//
// A dependency often has mock outputs that nothing reads. To detect that, the configuration is rendered again with other values
// in place of each substitute. That costs nothing in the usual case, in which all outputs are real.
func (u *Unit) Resolve(ctx context.Context, c Config, command string, planned Planned) (Resolution, error) {
	var resolution Resolution
	var probes []probe
	blocks := c.dependencies()
	u.expect(blocks, command, planned)
	for _, e := range u.expected {
		probes = append(probes, e.probes()...)
	}
	for _, d := range blocks {
		if u.mocksWithoutState(c, d, command) {
			resolution.BeyondInputs = true
			resolution.Substitutes = append(resolution.Substitutes, Substitute{Dependency: u.relative(d.dir), Cause: u.stored.failure(d.dir)})
		}
	}
	if len(probes) == 0 {
		return resolution, nil
	}
	err := u.runProbes(ctx, probes, &resolution)
	return resolution, err
}

// expect builds the expectation for each dependency that Terragrunt has read, and makes their outputs the answers to its later calls.
func (u *Unit) expect(blocks []dependency, command string, planned Planned) {
	u.answers, u.expected = answers{}, nil
	for _, owner := range u.stored.owners() {
		stored, _ := u.stored.get(owner)
		e := expectation{owner: owner, path: u.relative(owner), command: command, outputs: stored}
		for _, d := range blocks {
			if belongsTo(owner, d.dir) && !d.skipsOutputs() {
				e.path = u.relative(d.dir)
				e.blocks = append(e.blocks, d)
			}
		}
		for path, changes := range planned {
			if belongsTo(owner, platform.RealPath(filepath.Join(u.root, path))) {
				e.applyChanges(changes)
			}
		}
		e.unmerged = e.outputs
		e.addMocks()
		u.answers[owner] = e.outputs
		u.expected = append(u.expected, e)
	}
}

// NeedsAtApply reports whether the deployment would fail for a substitute of the kind Absent. It does if Terragrunt offers the mock outputs
// to apply too, if the dependency has no outputs at all, or if the configuration cannot be evaluated without them.
func (u *Unit) NeedsAtApply(ctx context.Context, s Substitute) bool {
	i := slices.IndexFunc(u.expected, func(e expectation) bool { return e.path == s.Dependency })
	if s.Kind != Absent || i < 0 {
		return false
	}
	e := u.expected[i]
	if e.unmerged.empty() || slices.ContainsFunc(e.blocks, func(d dependency) bool { return d.mocks("apply") != nil }) {
		return true
	}
	withoutMocks := maps.Clone(u.answers)
	withoutMocks[e.owner] = e.unmerged
	c, err := u.render(ctx, withoutMocks)
	return err != nil || c.partial
}

// mocksWithoutState reports whether Terragrunt uses the mock outputs of a dependency whose outputs it did not read, because that failed
// or because of skip_outputs. A probe cannot test such mocks, since it works by changing the reply to "terraform output". They count as
// used after a failure. With skip_outputs, they count as used if one of their strings occurs in the rendered configuration.
func (u *Unit) mocksWithoutState(c Config, d dependency, command string) bool {
	mocks := d.mocks(command)
	if !d.skipsOutputs() {
		return len(mocks.Fields()) > 0 && !slices.ContainsFunc(u.stored.owners(), d.reads)
	}
	const distinctive = 8 // a shorter string occurs in others by chance
	rendered := c.effective().Texts()
	return slices.ContainsFunc(mocks.Texts(), func(mock string) bool {
		return slices.ContainsFunc(rendered, func(text string) bool {
			return text == mock || (len(mock) >= distinctive && strings.Contains(text, mock))
		})
	})
}

func placeholder() *document.Node { return document.NewString(expression.Placeholder) }
