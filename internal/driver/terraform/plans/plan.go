// Package plans reads Terraform plans from their JSON, from the states inside an empty saved plan, or from the text of a remote run.
// It collects the sensitive values that it meets, and runs no tool.
package plans

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Limits for a plan.
const (
	// MaxObserved limits the sum of a Unit's observed outputs, in bytes.
	MaxObserved = 16 << 20
	// maxListed limits the listed resources per action, and the masked values.
	maxListed = 10_000
)

// A Plan holds the facts that were read from one Terraform plan. Only Changes and Text may be shown: the rest holds sensitive values.
type Plan struct {
	Changes driver.Changes
	Text    string
	Origin  Origin
	// Saved reports that the session's plan file holds this plan.
	Saved bool
	// Destroy reports a plan for a teardown.
	Destroy bool
	// Partial names the reason why the plan does not cover the whole configuration, or is "".
	Partial string
	// Settled reports that an apply would change neither the infrastructure nor the state.
	Settled bool
	// Found reports that the state has resources before the apply, so imports do not count. LeavesResources reports that it has some afterwards.
	Found, LeavesResources bool

	// If the caller sets Detailed before Read, Resources and outputChanges hold every change with its values, for the plan's review.
	Resources     []changeset.Resource
	outputChanges map[string]*document.Node
	Detailed      bool
	// Unreviewable is the reason why Resources lacks a change, or nil.
	Unreviewable error
	// principals are regular expressions for the identity that made the plan, if the module reads it.
	principals []string
	// Instances are all resource instances of a JSON plan, and the changed ones of a remote run.
	Instances []Instance
	// Listed holds the changed resources by action.
	Listed map[string][]driver.ResourceChange
	// drifted and edited hold the JSON Pointers of the attributes that the refresh and the plan change, by address. The pointer "" stands
	// for a resource that is too large to compare.
	drifted, edited map[string][]string
	// localFiles holds the names of the files that the plan creates, by address. temporaryFiles counts those that end with the run.
	localFiles     map[string]string
	temporaryFiles int
	// removals are the destroyed and replaced objects.
	removals []removal
	// unknownTriggers counts the replacements of hasUnknownTrigger, and unknownUpdates the updates of onlyBecomesUnknown.
	unknownTriggers, unknownUpdates int
	// unknownAttributes holds the names of the attributes that such an update makes unknown, by address. arguments holds the names that each
	// resource block sets, by its address without indexes.
	unknownAttributes, arguments map[string][]string
	// outputs holds the output changes without their values, and Values the planned values with exact numbers.
	outputs map[string]*tfjson.Change
	Values  map[string]*document.Node
	// previous holds the outputs' stored values, and types their planned types.
	previous map[string]*document.Node
	types    map[string]json.RawMessage
	// Inexact is the reason why a preview used earlier values in place of unknown ones, or "".
	Inexact string
	// Declared maps the root module's outputs to whether they are sensitive.
	Declared map[string]bool
	// secrets are the sensitive variables, outputs and settings of actions. Unlike marked attributes, they are never public.
	secrets Secrets
	marked  Marked
	// variables holds the values of the root module's variables until it is known which are sensitive.
	variables map[string]Secrets
	// Version is the tool's version.
	Version string
}

// An Origin says where the details of a plan were read.
type Origin int

// The origins of a plan.
const (
	FromJSON  Origin = iota // show -json
	FromState               // the state inside an empty saved plan
	FromText                // the output of a remote run
)

// New returns an empty plan.
func New() *Plan {
	return &Plan{
		Listed: map[string][]driver.ResourceChange{}, outputs: map[string]*tfjson.Change{}, Values: map[string]*document.Node{},
		Declared: map[string]bool{}, variables: map[string]Secrets{}, outputChanges: map[string]*document.Node{},
		previous: map[string]*document.Node{}, types: map[string]json.RawMessage{},
		drifted: map[string][]string{}, edited: map[string][]string{}, localFiles: map[string]string{},
		unknownAttributes: map[string][]string{}, arguments: map[string][]string{},
	}
}

// RegisterSecrets redacts the plan's sensitive values from now on.
func (p *Plan) RegisterSecrets(mask *driver.Masker) {
	mask.Add(p.secrets.Values...)
	p.marked.Register(mask)
}

// Operation returns the name of the command that carries out the plan: "apply" or "destroy".
func (p *Plan) Operation() string {
	if p.Destroy {
		return "destroy"
	}
	return "apply"
}

// Inexactness returns the reason why the apply may do more than a preview shows, or "".
func (p *Plan) Inexactness() string {
	if p.Origin == FromText && !p.Settled {
		return "its remote run has no saved plan to compare"
	}
	return p.Inexact
}

// CheckCiphertext returns an error if a variable's value is still encrypted with SOPS. That happens if a file bypasses the driver's
// decryption, for example with -var-file in TF_CLI_ARGS.
func (p *Plan) CheckCiphertext() error {
	for _, name := range slices.Sorted(maps.Keys(p.variables)) {
		if slices.ContainsFunc(p.variables[name].Values, func(value string) bool { return driver.HasBareCiphertext([]byte(value)) }) {
			return &driver.Error{Op: "check the plan", Detail: fmt.Sprintf("the variable %q has SOPS ciphertext as its value", name),
				Fix: "list the encrypted file in terraform.varFiles, or read the value with fromSops; nothing was applied"}
		}
	}
	return nil
}
