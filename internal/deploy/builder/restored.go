package builder

import (
	"bytes"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// restoresConsumers reports whether a rollback covers both a Unit and one of its producers.
func restoresConsumers(view *environment.View) bool {
	return view.Hold != nil && slices.ContainsFunc(view.State.Names(), func(name string) bool {
		return view.Hold.Restores(name) && slices.ContainsFunc(view.State.Unit(name).Producers(), view.Hold.Restores)
	})
}

// restoredDeclarations returns the authored documents of the restored Units that need new values. A desired document has lost
// its references, so they are read from the source history. Units of Stacks have theirs in the restored template.
func (in *Inputs) restoredDeclarations(ctx context.Context, view *environment.View) (found []desired.Declaration) {
	for _, name := range view.State.Names() {
		u, inputs := view.State.Unit(name), view.State.OutdatedInputs(name, observed.ResolveAgain)
		if len(inputs) == 0 || u.Metadata.Owner != nil || in.Documents.Given[name] {
			continue
		}
		if d := in.findDeclaration(ctx, view, u, inputs); d != nil {
			found = append(found, *d)
		} else if _, warned := in.warned.LoadOrStore(u.Blob, true); !warned {
			in.Emit(report.Problem{Severity: report.Warning, Unit: name,
				Message: "cannot resolve its restored references again: its authored document was not found in the source history",
				Fix:     "run converge with the restored version of that document and of its source"})
		}
	}
	return found
}

// findDeclaration searches the environment's directory first, then all files, because --files can name any.
func (in *Inputs) findDeclaration(ctx context.Context, view *environment.View, u *observed.Unit,
	inputs []observed.OutdatedInput) *desired.Declaration {
	for _, revision := range in.authoringRevisions(ctx, view, u) {
		commit, err := in.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			continue
		}
		tree := authored.Follow(commit)
		files := resource.Representations(authored.UnitsOf(view.Project.EnvironmentsPath, view.Environment) + "/" + u.Name)
		for _, f := range commit.Files("") {
			if _, isDocument := authored.Stem(f.Path); isDocument {
				files = append(files, f.Path)
			}
		}
		for _, file := range files {
			if d := readDeclaration(tree, file); d != nil && d.Name() == u.Name && len(d.ReferencesTo(u, inputs)) > 0 {
				return d
			}
		}
	}
	return nil
}

// readDeclaration returns nil unless the file is an authored Unit.
func readDeclaration(tree *authored.Tree, file string) *desired.Declaration {
	data, err := tree.ReadFile(file)
	if err != nil || !bytes.Contains(data, []byte(resource.UnitAPI)) {
		return nil
	}
	n, err := document.DecodeAuthored(file, data)
	if err != nil {
		return nil
	}
	u, err := resource.AuthoredUnitFromNode(file, n)
	if err != nil {
		return nil
	}
	return &desired.Declaration{File: file, Node: n, Unit: u}
}

// authoringRevisions returns the source commits that may contain a Unit's document, most likely first. The input hash covers the
// document, so the Unit's own source revision is exact. Without a source, any commit of the restored state may have it.
func (in *Inputs) authoringRevisions(ctx context.Context, view *environment.View, u *observed.Unit) (revisions []string) {
	add := func(revision string) {
		if revision != "" && !slices.Contains(revisions, revision) {
			revisions = append(revisions, revision)
		}
	}
	if source := u.Source(); source != nil {
		add(source.Revision)
	}
	if target, err := in.Store.SourceSnapshot(ctx, view.Hold.Target); err == nil {
		add(publish.Parse(target.Message()).Source)
	}
	for _, name := range u.Producers() {
		if producer := view.State.Unit(name); producer != nil && producer.Source() != nil {
			add(producer.Source().Revision)
		}
	}
	if head, err := in.Store.Resolve(ctx, "HEAD"); err == nil {
		add(head)
	}
	return revisions
}
