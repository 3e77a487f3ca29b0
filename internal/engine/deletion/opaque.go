package deletion

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// An opaque cleanup root is a file on the desired branch that wraps the document of a Unit which could not be read any more. That Unit's
// dependencies are unknown, so it blocks every teardown. There are two remedies: recover-opaque-unit restores the Unit once its document is
// readable, and resolve-opaque-unit replaces it with a tombstone after an operator has removed its resources.

// A RecoverOpaqueRequest asks to turn an opaque cleanup root back into the Unit that it was.
type RecoverOpaqueRequest struct {
	environment.Target
	Unit, UID string
	// SourceRevision is the commit in which to look for the Unit's authored document. If that is missing, the Unit is restored
	// with a deletion mark.
	SourceRevision string
}

// A ResolveOpaqueRequest asks to finalize a marked opaque cleanup root whose resources an operator removed.
type ResolveOpaqueRequest struct {
	environment.Target
	Unit, UID string
	// Generation must match the generation of the deletion mark.
	Generation int64
	// Reason is kept in the commit message.
	Reason string
}

// RecoverOpaqueUnit writes an opaque cleanup root back as a desired Unit.
func (op *Operation) RecoverOpaqueUnit(ctx context.Context, r RecoverOpaqueRequest) (operation.Outcome, error) {
	return op.changeOpaque(ctx, r.Target, report.OpRecoverOpaque, r.Unit, func(view *environment.View) (*publish.Change, error) {
		root, file, err := opaqueRoot(view, r.Unit, r.UID)
		if err != nil {
			return nil, err
		}
		u, err := resource.UnitFromNode(file, root.Payload)
		if err != nil {
			return nil, fmt.Errorf("the document of Unit %s is still unreadable; remove its resources, mark it with %s, then use recover finalize-unit: %w",
				r.Unit, Request{Kind: "Unit", Name: r.Unit, UID: r.UID}.remedy(view, remedy.Delete).Command(), err)
		}
		if u.Metadata.UID != r.UID || u.Metadata.Name != r.Unit {
			return nil, fmt.Errorf("the document in %s is that of Unit %s with UID %s; it does not match the root", file,
				u.Metadata.Name, u.Metadata.UID)
		}
		kind, err := AuthoredKind(ctx, op.Environments, view.Scope, r.SourceRevision, r.Unit)
		if err != nil {
			return nil, err
		}
		edits, err := RecoveredEdits(root, file, u, kind == u.Kind)
		if err != nil {
			return nil, err
		}
		return opaqueChange(view, publish.RecoverOpaque, "Recover opaque cleanup for "+r.Unit, r.Unit, []document.Field{
			document.NewField("unit", document.NewString(r.Unit)), document.NewField("uid", document.NewString(r.UID)),
			document.NewField("operation", document.NewString("recover-opaque-unit")),
		}, edits...)
	})
}

// RecoveredEdits returns the edits that restore the Unit of an opaque cleanup root. A Unit that is no longer authored is marked.
func RecoveredEdits(root *records.OpaqueRoot, file string, u *resource.Unit, authored bool) ([]gitstate.Edit, error) {
	metadata := u.Metadata
	metadata.Deletion = nil
	u = u.With(metadata)
	if root.Metadata.Deletion != nil || !authored {
		u = u.Marked()
	}
	format := document.FormatOf(file)
	data, err := u.Encode(format)
	return []gitstate.Edit{{Path: file, Delete: true}, {Path: resource.UnitPath(u.Metadata.Name, format), Content: data}}, err
}

// ResolvedEdits returns the edits that replace an opaque cleanup root with a tombstone.
func ResolvedEdits(root *records.OpaqueRoot, file, unit string) ([]gitstate.Edit, error) {
	tombstone := &records.Tombstone{GVK: tombstoneKind(root.Payload), Name: unit, QualifiedName: unit, UID: root.Metadata.UID,
		DeletionGeneration: root.Metadata.Deletion.Generation, Partition: root.Metadata.Partition()}
	data, err := tombstone.Encode()
	return []gitstate.Edit{{Path: file, Delete: true}, {Path: tombstone.Path(), Content: data}}, err
}

// AuthoredKind returns the kind of the Unit in the source, "" when it is not there.
func AuthoredKind(ctx context.Context, repository *environment.Repository, s *environment.Scope, revision, unit string) (string, error) {
	tree, err := repository.TreeAt(ctx, revision)
	if err != nil {
		return "", err
	}
	file, err := undeclared.UnitFile(tree, s, unit)
	if err != nil || file == "" {
		return "", err
	}
	n, err := document.Read(tree, file, document.Decode)
	return n.Get("kind").Str(), err
}

const maxOpaqueReason = 500

// ResolveOpaqueUnit removes a marked opaque cleanup root and leaves a tombstone.
func (op *Operation) ResolveOpaqueUnit(ctx context.Context, r ResolveOpaqueRequest) (operation.Outcome, error) {
	reason := strings.TrimSpace(r.Reason)
	if reason == "" || utf8.RuneCountInString(reason) > maxOpaqueReason || strings.ContainsFunc(reason, unicode.IsControl) {
		return operation.Outcome{}, &operation.UsageError{Message: fmt.Sprintf("--reason must be one line of 1 to %d characters", maxOpaqueReason)}
	}
	return op.changeOpaque(ctx, r.Target, report.OpResolveOpaque, r.Unit, func(view *environment.View) (*publish.Change, error) {
		root, file, err := opaqueRoot(view, r.Unit, r.UID)
		if err != nil {
			return nil, err
		}
		mark := root.Metadata.Deletion
		switch {
		case mark == nil:
			return nil, fmt.Errorf("Unit %s is not marked for deletion; first run %s",
				r.Unit, Request{Kind: "Unit", Name: r.Unit, UID: r.UID}.remedy(view, remedy.Delete).Command())
		case mark.Generation != r.Generation:
			return nil, fmt.Errorf("the deletion of Unit %s has the generation %d, not %d", r.Unit, mark.Generation, r.Generation)
		case mark.ResourceDigest != root.Digest():
			return nil, fmt.Errorf("%s on %s was changed after it had been marked for deletion; restore it as it was marked", file, view.Refs.Desired)
		}
		if _, err := resource.UnitFromNode(file, root.Payload); err == nil {
			return nil, fmt.Errorf("the document of Unit %s can be read again; use recover opaque-unit, so that its driver tears it down", r.Unit)
		}
		edits, err := ResolvedEdits(root, file, r.Unit)
		if err != nil {
			return nil, err
		}
		return opaqueChange(view, publish.ResolveOpaque,
			fmt.Sprintf("Resolve opaque cleanup for %s: %s", r.Unit, reason), r.Unit, []document.Field{
				document.NewField("unit", document.NewString(r.Unit)), document.NewField("uid", document.NewString(r.UID)),
				document.NewField("reason", document.NewString(reason)),
			}, edits...)
	})
}

var safeAPIVersion, safeKind = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]*/[a-z0-9]+$`), regexp.MustCompile(`^[A-Z][A-Za-z0-9]*$`)

// tombstoneKind returns the API version and kind for the tombstone of an unreadable document. They become part of a
// file path, so unsafe values are replaced by OpaqueUnit.
func tombstoneKind(payload *document.Node) resource.GVK {
	gvk := resource.GVK{APIVersion: payload.Get("apiVersion").Str(), Kind: payload.Get("kind").Str()}
	if safeAPIVersion.MatchString(gvk.APIVersion) && safeKind.MatchString(gvk.Kind) {
		return gvk
	}
	return resource.GVK{APIVersion: resource.CoreAPI, Kind: "OpaqueUnit"}
}

// changeOpaque runs the operation called name: it publishes the change that build returns, or proposes it behind a change
// gate.
func (op *Operation) changeOpaque(ctx context.Context, t environment.Target, name report.Operation, unit string,
	build func(*environment.View) (*publish.Change, error)) (operation.Outcome, error) {
	start := op.Report.Now()
	view, err := op.Report.StartChange(ctx, op.Environments,
		operation.Change{Target: t, Operation: name, Unit: unit, Candidate: "resolve-opaque-unit"})
	if err != nil {
		return operation.Outcome{}, err
	}
	run := operation.NewRun(name, view)
	done, err := op.Apply.PublishChange(ctx, view, build)
	if err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	op.Apply.Tidy(ctx, done.View)
	run.Result = done.Result()
	run.DesiredRevision = done.View.Desired.Revision()
	op.Report.Finish(&run, start)
	return operation.Outcome{Run: run, Publication: done.Publication}, nil
}

// opaqueChange returns a change with the given edits. It also removes the Unit's transition block, the stored reason why it
// waits. identity has the fields for the candidate ID.
func opaqueChange(view *environment.View, operation publish.Operation, message, unit string, identity []document.Field,
	edits ...gitstate.Edit) (*publish.Change, error) {
	blocks, err := finalizer.WithoutBlock(view.Desired, unit)
	return &publish.Change{Operation: operation, Context: document.NewMap(identity...), Message: message,
		Edits: append(edits, blocks...), Units: []string{unit}}, err
}

// opaqueRoot returns an opaque cleanup root and its file.
func opaqueRoot(view *environment.View, unit, uid string) (*records.OpaqueRoot, string, error) {
	file, err := resource.Representation(resource.CleanupPath+"/"+unit, func(path string) bool { return view.Desired.BlobID(path) != "" })
	if err != nil {
		return nil, "", err
	}
	if file == "" {
		return nil, "", fmt.Errorf("environment %s has no opaque cleanup root %q on %s; it has %s", view.Environment, unit,
			view.Refs.Desired, wording.OrNone(view.State.OpaqueRoots()))
	}
	root, err := document.Read(view.Desired, file, records.DecodeOpaqueRoot)
	if err != nil {
		return nil, "", err
	}
	if root.Metadata.UID != uid {
		return nil, "", fmt.Errorf("the opaque cleanup root %s on %s has the UID %s, not %s", unit,
			view.Refs.Desired, root.Metadata.UID, uid)
	}
	return root, file, nil
}

// MarkOpaque marks an opaque cleanup root for deletion.
func MarkOpaque(view *environment.View, r Request) ([]gitstate.Edit, []string, error) {
	root, file, err := opaqueRoot(view, r.Name, r.UID)
	if err != nil || root.Metadata.Deletion != nil {
		return nil, nil, err
	}
	digest := root.Digest()
	root.Metadata.Deletion = &resource.Deletion{Generation: 1, ResourceDigest: digest}
	data, err := root.Encode(document.FormatOf(file))
	return []gitstate.Edit{{Path: file, Content: data}}, []string{r.Name}, err
}
