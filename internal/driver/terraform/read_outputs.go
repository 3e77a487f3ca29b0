package terraform

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
)

var _ driver.OutputReader = (*Driver)(nil)

// ReadOutputs returns all outputs in the Unit's state. It neither locks nor refreshes it.
func (d *Driver) ReadOutputs(ctx context.Context, u driver.Unit) (*document.Node, error) {
	if err := checkStateSelectors(u); err != nil {
		return nil, err
	}
	decrypted, err := decryptFiles(ctx, u, document.As[spec](u.Spec), true) // the consumer's job need not have the producer's keys
	if err != nil {
		return nil, err
	}
	defer decrypted.remove()
	return operate(ctx, d, u, operation{[]string{"output"}, inspecting}, (*session).readOutputs)
}

// checkStateSelectors returns an error if the Unit takes a variable that selects its state, such as TF_WORKSPACE, from a secret that
// this job cannot read.
//
// The tool would then use the job's own variable of that name, or the default, and could silently return the outputs of another state.
// Missing credentials need no such check, because they make the tool fail.
func checkStateSelectors(u driver.Unit) error {
	for _, v := range resource.SettingsOf(u.Spec).SecretEnv {
		if _, resolved := u.Secrets[v.Value]; !resolved && slices.Contains(backend.Selectors(), v.Name) {
			return &driver.Error{Op: "find the state", Detail: "it depends on " + v.Name + ", which this job cannot read"}
		}
	}
	return nil
}

func (s *session) readOutputs(ctx context.Context) (*document.Node, error) {
	outputs := document.NewMap()
	err := s.cli.runJSON(ctx, s.cli.jsonStep("output"), func(stream *jsonstream.Reader) error {
		return stream.Object("the outputs", func(name string) error {
			return stream.Object("the output "+name, func(key string) error {
				if key != "value" {
					return stream.Skip("the output "+name, nil)
				}
				value, _, err := stream.Value(fmt.Sprintf("the output %q", name), jsonstream.MaxValue)
				outputs.Add(document.NewField(name, value))
				return err
			})
		})
	})
	if _, fromTool := errors.AsType[*driver.Error](err); err != nil && !fromTool { // a decoding error may quote a value
		return nil, &driver.Error{Op: s.cli.tool.Name + " output", Detail: "its output is not a JSON object, or is too large"}
	}
	return outputs, err
}
