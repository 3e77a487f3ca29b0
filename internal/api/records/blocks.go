package records

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// TransitionBlocks maps each waiting Unit to its reason. The reason is free text, but part of the desired tree, so the same cause must give
// the same text.
type TransitionBlocks map[string]string

// DecodeTransitionBlocks reads .gitopsctr/transition-blocks.json, ignoring fields other than blocks.
func DecodeTransitionBlocks(file string, data []byte) (TransitionBlocks, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	c := shape.Checker{File: file}
	blocks := n.Get("blocks")
	if blocks == nil {
		c.AddError(n, `missing field "blocks"`, "add it: a mapping")
		return nil, c.Err()
	}
	c.In("blocks")
	c.Check(shape.Table("", nil, shape.AnyText), blocks)
	if err := c.Err(); err != nil {
		return nil, err
	}
	return document.As[TransitionBlocks](blocks), nil
}

// Encode returns the file's content. It returns nil without blocks, in which case the file must not exist.
func (b TransitionBlocks) Encode() ([]byte, error) {
	if len(b) == 0 {
		return nil, nil
	}
	return encodeControl(schemaOne, document.NewField("blocks", document.From(b)))
}

// Units returns the qualified names of the waiting Units, sorted.
func (b TransitionBlocks) Units() []string {
	return slices.Sorted(maps.Keys(b))
}
