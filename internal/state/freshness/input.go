package freshness

import (
	"context"
	"fmt"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An input is a Receipt or Artifact that its producer has replaced since a consumer read it.
type input struct {
	producer, artifact string
	// fingerprint identifies the version that the consumer read.
	fingerprint string
	// current is the content of file at the observed commit revision.
	current        *document.Node
	file, revision string
}

// replacedInputs compares a Unit's fingerprints with the last Receipts of its producers. A producer whose evidence is missing
// or invalid has no current value; its own status reports that.
func replacedInputs(state *observed.State, u *observed.Unit) (replaced []input) {
	add := func(in input) {
		owner, name := state.Locate(in.producer)
		if owner == nil || owner.Unit(name) == nil {
			return
		}
		receipt, _ := owner.Receipt(name)
		if receipt == nil {
			return
		}
		if d, ok := receipt.Artifact(in.artifact); ok && d.Digest != in.fingerprint {
			in.file = d.Path
			in.current, _ = observed.ArtifactsOf(owner).LastValue(name, in.artifact, d.GVK)
		} else if in.artifact == "" && receipt.Blob != in.fingerprint {
			in.file, in.current = receipt.Path, receipt.Result
		}
		if in.revision = owner.Observed.Revision; in.current != nil {
			replaced = append(replaced, in)
		}
	}
	for _, f := range u.ResolvedInputs().Get("receipts").Fields() {
		add(input{producer: f.Key, fingerprint: f.Value.Str()})
	}
	for _, f := range u.ResolvedInputs().Get("artifacts").Fields() {
		add(input{producer: path.Dir(f.Key), artifact: path.Base(f.Key), fingerprint: f.Value.Str()})
	}
	return replaced
}

// version returns an input as the consumer read it, or nil if the history of the observed branch does not have it.
func (c *Checker) version(ctx context.Context, in input) (*document.Node, error) {
	version, known := c.versions[in.fingerprint]
	if known {
		return version, nil
	}
	files, seen := resource.Representations(strings.TrimSuffix(in.file, path.Ext(in.file))), map[string]bool{}
	err := c.Store.History.Walk(ctx, in.revision, func(at *gitstate.Snapshot) (bool, error) {
		for _, file := range files {
			blob := at.BlobID(file)
			if in.artifact == "" { // the fingerprint is a blob ID, which any fetched commit may have brought
				blob = in.fingerprint
			}
			if seen[file+blob] || blob == "" {
				continue
			}
			if data, err := at.ReadBlob(blob); err == nil {
				if seen[file+blob], version = true, in.decode(file, data); version != nil {
					return false, nil
				}
			}
		}
		return true, nil
	})
	if err != nil && !c.Offline {
		return nil, fmt.Errorf("read an earlier version of %s: %w", in.file, err)
	}
	if c.versions == nil {
		c.versions = map[string]*document.Node{}
	}
	c.versions[in.fingerprint] = version
	return version, nil
}

// decode returns the part of a file that references read, or nil if it is not the version with the fingerprint.
func (in input) decode(file string, data []byte) *document.Node {
	if in.artifact == "" {
		if receipt, err := resource.DecodeReceipt(file, data); err == nil {
			return receipt.Result
		}
	} else if resource.ContentHash(data) == in.fingerprint {
		if artifact, err := resource.DecodeArtifact(file, data); err == nil {
			return artifact.ReferenceValue()
		}
	}
	return nil
}
