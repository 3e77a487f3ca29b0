package config

import (
	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

// ErrorMessageAt returns the error_message of the condition on a line of a file, or "". A message that is not constant is returned as its
// expression, so the result has no value that the file lacks.
func ErrorMessageAt(content []byte, line int) string {
	file, _ := NativeFile.Parse(content, "", hcl.InitialPos) // a file in JSON syntax has no blocks
	body, _ := file.Body.(*hclsyntax.Body)
	message := errorMessageIn(body, line)
	if message == nil {
		return ""
	}
	if value, diagnostics := message.Expr.Value(nil); !diagnostics.HasErrors() && value.Type() == cty.String && !value.IsNull() {
		return value.AsString()
	}
	return string(message.Expr.Range().SliceBytes(content))
}

// errorMessageIn returns the error_message of the innermost block that covers a line, or nil.
func errorMessageIn(body *hclsyntax.Body, line int) *hclsyntax.Attribute {
	if body == nil {
		return nil
	}
	for _, block := range body.Blocks {
		if span := block.Range(); span.Start.Line <= line && line <= span.End.Line {
			return errorMessageIn(block.Body, line)
		}
	}
	return body.Attributes["error_message"]
}
