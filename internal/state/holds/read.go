package holds

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Ref returns the hold branch of a desired branch. Both are short names.
func Ref(desired string) string {
	if name, ok := strings.CutPrefix(desired, "gitopsctr/desired/"); ok {
		return "gitopsctr/holds/" + name
	}
	return "gitopsctr/holds/refs/" + desired
}

// fileName is the only file on a hold branch.
const fileName = "hold.json"

// liftedTree is the Hold.Tree with which an earlier release marked its single hold as lifted.
const liftedTree = "lifted"

// A file is the content of hold.json as it is read. The embedded Hold counts only in a file of a release up to 2b050b37, which has no list.
type file struct {
	Hold
	Holds List `json:"holds"`
}

// InForce returns the holds that apply at a desired commit, given the head of the hold branch. The hold of a proposed rollback
// applies once its candidate is merged.
func InForce(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, desired string) (List, error) {
	return read(ctx, store, head, desired, begun)
}

// read returns the stored holds whose stage at a desired commit is minStage or later. head is a commit of the hold branch.
func read(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, desired string, minStage stage) (List, error) {
	if head == nil || head.Revision() == "" {
		return nil, nil
	}
	stored, err := decode(head)
	if err != nil {
		return nil, fmt.Errorf("read the hold at %s: %w", head.Revision(), err)
	}
	if stored.Holds == nil {
		return readSingle(ctx, store, head, stored.Hold, desired, minStage)
	}
	var list List
	for _, h := range stored.Holds {
		reached, err := h.stageAt(ctx, store, desired)
		if err != nil {
			return nil, err
		}
		if reached >= minStage {
			list = append(list, h)
		}
	}
	return list, nil
}

// readSingle implements read for a file of an older release, which has a single hold and no list. Such a release overwrote the
// previous hold when it proposed a rollback. So while h is not in force, the holds in the parent commit of the hold branch still
// apply.
func readSingle(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, h Hold, desired string, minStage stage) (List, error) {
	if h.Tree == liftedTree {
		return nil, nil
	}
	reached, err := h.stageAt(ctx, store, desired)
	if err != nil {
		return nil, err
	}
	var list List
	if reached != begun && len(head.Parents()) > 0 {
		parent, err := store.SourceSnapshot(ctx, head.Parents()[0])
		if err != nil {
			return nil, err
		}
		if list, err = read(ctx, store, parent, desired, minStage); err != nil {
			return nil, err
		}
	}
	if reached < minStage {
		return list, nil
	}
	return list.With(h), nil
}

func decode(head *gitstate.Snapshot) (file, error) {
	n, err := document.Read(head, fileName, document.Decode)
	if err != nil {
		return file{}, err
	}
	return document.As[file](n), nil
}

// A stage says whether a hold is in force. The hold of a gated rollback begins only when its candidate is merged.
type stage int

const (
	abandoned stage = iota // the desired branch has moved on without its candidate
	proposed               // its candidate may still be merged
	begun                  // it is in force
)

// stageAt returns the stage of a hold at a desired commit, which is "" for a missing branch.
func (h Hold) stageAt(ctx context.Context, store *gitstate.Store, desired string) (stage, error) {
	if h.Tree == "" {
		return begun, nil
	}
	if desired == "" || desired == h.From {
		return proposed, nil
	}
	reached := proposed
	err := store.History.Walk(ctx, desired, func(at *gitstate.Snapshot) (bool, error) {
		switch {
		case at.Revision() == h.From:
			reached = abandoned
		case at.TreeID() == h.Tree && at.Revision() != h.Target:
			reached = begun
		}
		return reached == proposed, nil
	})
	if err != nil {
		return reached, fmt.Errorf("look for the merge of the rollback of %s: %w", h.Environment, err)
	}
	return reached, nil
}
