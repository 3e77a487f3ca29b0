package tgconfig

import (
	"path"

	"github.com/zclconf/go-cty/cty"
	"golang.org/x/mod/semver"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A NewerBlock is a block within a unit block or a stack block that an older Terragrunt ignores in silence.
type NewerBlock struct {
	// Name is the type of the block, and Version the release of Terragrunt to pin for it.
	Name, Version string
	// Place names the unit block or stack block.
	Place string
	// dir is the generated directory. proof is the file that Terragrunt writes there if it knows the block, or "" if there is none.
	dir, proof string
}

// newerBlocks holds each such type, with the names of its proofs by the kind of the outer block.
var newerBlocks = []struct {
	name, version string
	proofs        map[string]string
}{
	{"autoinclude", "1.1.3", map[string]string{"unit": "terragrunt.autoinclude.hcl", "stack": "terragrunt.autoinclude.stack.hcl"}},
	{"expansion", "1.2.0", nil},
}

func newerBlocksOf(c *component, kind, place string) (found []NewerBlock) {
	for _, b := range newerBlocks {
		if hasBlock(c.block, b.name) {
			found = append(found, NewerBlock{Name: b.name, Version: b.version, Place: place, dir: c.dir, proof: b.proofs[kind]})
		}
	}
	return found
}

func hasBlock(outer cty.Value, name string) bool { return len(config.Fields(field(outer, name))) > 0 }

// expandsToNothing reports whether a block has a count of zero, or an empty for_each.
func expandsToNothing(block cty.Value) bool {
	each := field(block, "expansion", "for_each")
	return text(field(block, "expansion", "count")) == "0" || (!each.IsNull() && len(items(each)) == 0)
}

// IgnoredBlock returns a block that Terragrunt has ignored while generating the stack in stackDir. Only the blocks of the unit in dir and
// of the nested stacks around it count. version is asked only for a block that leaves no proof, and an invalid one counts as old.
func (r *Reader) IgnoredBlock(stackDir, dir string, env map[string]string, version func() string) (NewerBlock, bool) {
	for _, b := range r.stack(stackDir, env, false).newer {
		switch {
		case !within(dir, b.dir):
		case b.proof != "" && !r.exists(path.Join(b.dir, b.proof)):
			return b, true
		case b.proof == "" && semver.Compare("v"+version(), "v"+b.Version) < 0:
			return b, true
		}
	}
	return NewerBlock{}, false
}
