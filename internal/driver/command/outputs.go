package command

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maxOutputsSize limits the outputs file, in bytes. Its content is committed with every Receipt.
const maxOutputsSize = 1 << 20

// outputs returns the JSON object that the command wrote to $GITOPSCTR_OUTPUTS, or nil if it wrote nothing. Errors do not quote
// the content, which may be secret.
func (r *run) outputs() (*document.Node, error) {
	refuse := func(detail, fix string) error {
		return &driver.Error{Op: r.command.Name, Detail: "$GITOPSCTR_OUTPUTS " + detail, Fix: fix}
	}
	info, err := os.Lstat(r.outputsFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, refuse("is not a regular file", "write or copy the JSON object to that path")
	case info.Size() > maxOutputsSize:
		return nil, refuse(fmt.Sprintf("has %d bytes, and the limit is 1 MiB", info.Size()), "output an address or a digest instead of large content")
	}
	data, err := os.ReadFile(r.outputsFile)
	if err != nil || len(bytes.TrimSpace(data)) == 0 {
		return nil, err
	}
	outputs, err := document.Decode(r.outputsFile, data)
	if err != nil {
		where := ""
		if invalid, ok := errors.AsType[*document.Error](err); ok && invalid.Line > 0 {
			where = fmt.Sprintf(" (line %d, column %d)", invalid.Line, invalid.Column)
		}
		return nil, refuse("is not one JSON object with unique keys"+where, `write an object such as {"version": 3}`)
	}
	return outputs, nil
}

// observedOutputs selects the outputs that the Receipt records.
func (s spec) observedOutputs(written *document.Node) (*document.Node, error) {
	outputs := document.NewMap()
	for i, name := range s.Observe {
		value := written.Get(name)
		if value.IsNull() {
			return nil, &driver.Error{Op: "apply command", Pointer: fmt.Sprintf("/observeOutputs/%d", i),
				Detail: fmt.Sprintf("it succeeded, but the output %q is missing or null", name),
				Fix:    "write it to the JSON object in the file $GITOPSCTR_OUTPUTS, or remove it from observeOutputs"}
		}
		outputs.Add(document.NewField(name, value))
	}
	return outputs, nil
}

// plannedOutputs returns the observed outputs, with placeholders for those that the plan command did not write.
func (s spec) plannedOutputs(written *document.Node) *document.Node {
	outputs := document.NewMap()
	for _, name := range s.Observe {
		value := written.Get(name)
		if value.IsNull() {
			value = document.NewString(expression.Placeholder)
		}
		outputs.Add(document.NewField(name, value))
	}
	return outputs
}
