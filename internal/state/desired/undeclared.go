package desired

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// carryUndeclared keeps the files and resources that have no document, or marks the resources for deletion if they belong to the
// partition.
func carryUndeclared(in *Input, c *Candidate, units outcomes) error {
	for _, f := range in.State.Desired.Tree.Files("") {
		if isControl(f.Path) || strings.HasPrefix(f.Path, resource.StacksPath+"/") || strings.HasPrefix(f.Path, resource.StackTemplatesPath+"/") {
			c.carry(f)
		}
	}
	pruned, err := pruneRoots(in, c)
	if err != nil {
		return err
	}
	for name, reason := range in.State.Blocks {
		if (in.Partial || in.LeftOut.Has(name)) && units[name] == nil {
			c.Blocks[name] = reason
		}
	}
	for _, name := range in.State.Names() {
		if units[name] != nil {
			continue
		}
		if units[name], err = carryUnit(in, in.State.Unit(name), pruned); err != nil {
			return err
		}
	}
	return nil
}

// isControl reports whether a path is a tombstone, a projection context, the promotion or a file that gitopsctr does not manage.
func isControl(path string) bool {
	rebuilt := path == resource.BlocksPath || references.IsPath(path) || isDelayed(path)
	if strings.HasPrefix(path, ".gitopsctr/") && !rebuilt {
		return true
	}
	return isPromotion(path) || resource.IsForeign(path)
}

func isPromotion(path string) bool {
	return strings.HasPrefix(path, resource.PromotionStem) && slices.Contains(resource.Representations(resource.PromotionStem), path)
}

// carryUnit keeps or marks one Unit that is not among the documents.
func carryUnit(in *Input, u *observed.Unit, pruned map[observed.RootKey]bool) (*unitOutcome, error) {
	o := &unitOutcome{Decision: Decision{Unit: u.Name, Disposition: Untouched, Gone: deletionReason(in, u, pruned)}}
	o.keepDocument(u)
	o.keepAttachments(in.State)
	if !slices.Contains(in.Frozen, u.Name) {
		o.Reason = in.State.Blocks[u.Name]
		o.block = in.State.Blocks[u.Name]
	}
	if o.Gone == "" {
		return o, nil
	}
	o.Disposition = Marked
	o.Changed = true
	return o, o.markDeleted(u)
}

// deletionReason returns why a Unit without a document is marked for deletion, or "" if it stays.
func deletionReason(in *Input, u *observed.Unit, pruned map[observed.RootKey]bool) string {
	owner := u.Metadata.Owner
	prunes := in.Partition != "" && !in.Partial
	switch {
	case u.Metadata.Deletion != nil || in.Projection.Retains(u.Name) || in.LeftOut.Has(u.Name):
		return ""
	case owner != nil && in.Projection.projects(owner):
		return "the Stack " + owner.Name + " no longer has it"
	case owner != nil && pruned[observed.StackKey(owner.Name)]:
		return "its Stack is no longer among the documents of partition " + in.Partition
	case owner == nil && prunes && u.Metadata.Partition() == in.Partition:
		return "no longer among the documents of partition " + in.Partition
	case lacksMarkOfStack(in, u):
		return "its Stack is being deleted"
	}
	return ""
}

// lacksMarkOfStack reports whether an unmarked Unit belongs to a marked Stack whose deletion the request continues. A lease keeps a Unit
// out of the commit that marks its Stack.
func lacksMarkOfStack(in *Input, u *observed.Unit) bool {
	stack := in.State.Roots.Owner(u).Metadata
	if stack.Deletion == nil {
		return false
	}
	ownsStack := in.Partition != "" && !in.Partial && in.Partition == stack.Partition()
	return ownsStack || (in.Projection != nil && in.Projection.deleting[stack.Name])
}

// pruneRoots marks the partition's Stacks and StackTemplates that have no document, and returns them by kind and name.
func pruneRoots(in *Input, c *Candidate) (map[observed.RootKey]bool, error) {
	roots, err := in.State.Roots.All()
	if err != nil || in.Partition == "" || in.Partial {
		return nil, err
	}
	pruned := map[observed.RootKey]bool{}
	for key, root := range roots {
		inRequest := in.Projection != nil && in.Projection.given[key]
		if root.Metadata.Partition() != in.Partition || root.Metadata.Deletion != nil || inRequest {
			continue
		}
		data, err := root.Marked().Encode(document.FormatOf(root.Path))
		if err != nil {
			return nil, fmt.Errorf("mark %s for deletion: %w", key, err)
		}
		c.Put(root.Path, newFile(data))
		pruned[key] = true
	}
	return pruned, nil
}
