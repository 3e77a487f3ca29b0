package application

import (
	"io/fs"
	"path"
	"slices"
)

// markDeployed marks the drafts whose objects a job, Argo CD or Flux may have deployed. Those can set values in ways that init
// cannot read, so the first deployment must compare the Unit with the cluster.
func (p *proposer) markDeployed() error {
	drafts := filter(p.drafts, func(d *draft) bool { return d.source != nil })
	if len(drafts) == 0 {
		return nil
	}
	// Where the policy asks the cluster, the mark only adds that something must run. Elsewhere it is the only guard, so any CI counts.
	deployed := p.KubernetesJob || p.hasMarkedApplication() || p.Repository.hasControllerObjects()
	drafts = filter(drafts, func(d *draft) bool { return deployed || (p.Automated && !p.isGuarded(d)) })
	if len(drafts) == 0 {
		return nil
	}
	existed, err := p.existedAtAdoption()
	if err != nil {
		return err
	}
	// An environment that the first init left out is still as old as its overlays and values files.
	hadFiles := map[string]bool{}
	for _, d := range drafts {
		if slices.ContainsFunc(p.environmentFiles(d), existed) {
			hadFiles[d.Environment] = true
		}
	}
	for _, d := range drafts {
		hadEnvironment := hadFiles[d.Environment] || existed(path.Join(p.Repository.scope.Layout.EnvironmentsPath, d.Environment))
		d.Existing = hadEnvironment && slices.ContainsFunc(p.sourceFiles(d), existed)
	}
	return nil
}

// isGuarded reports whether the policy of a draft's environment checks its first deployment.
func (p *proposer) isGuarded(d *draft) bool {
	return slices.ContainsFunc(p.environments, func(e Environment) bool { return e.Name == d.Environment && e.ReviewsAdoption })
}

// hasMarkedApplication reports whether a Unit of a chart or of manifests is marked already. The job that led to its mark may be gone.
func (s Survey) hasMarkedApplication() bool {
	for _, e := range s.Environments {
		for _, u := range e.Units {
			if u.Existing() && (u.Kind == releaseKind || u.Kind == manifestsKind) {
				return true
			}
		}
	}
	return false
}

// countGuard adds to a proposal how the first deployment of a draft is checked.
func (p *proposer) countGuard(proposal *Proposal, d *draft) {
	switch {
	case d.source == nil:
	case d.Existing:
		proposal.MarkedExisting++
		proposal.UncheckedImages = proposal.UncheckedImages || (!p.isGuarded(d) && len(d.connections()) > 0)
	case p.isGuarded(d):
		proposal.Guarded++
	default:
		proposal.Unmarked++
	}
}

// hasControllerObjects reports whether any file configures Argo CD or Flux.
func (r *Repository) hasControllerObjects() bool {
	return slices.ContainsFunc(r.yamlFiles, func(file string) bool { return r.manifestAt(file).forController })
}

// existedAtAdoption returns a function that reports whether a path was in the repository when the first Unit was committed.
// Until then, every path counts.
func (s Survey) existedAtAdoption() (func(name string) bool, error) {
	always := func(string) bool { return true }
	if s.AtAdoption == nil {
		return always, nil
	}
	tree, err := s.AtAdoption()
	if tree == nil || err != nil {
		return always, err
	}
	return func(name string) bool {
		_, err := fs.Stat(tree, name)
		return err == nil
	}, nil
}

// sourceFiles returns the files of which any one shows that a draft's source exists.
func (p *proposer) sourceFiles(d *draft) []string {
	switch d.source.form {
	case chartForm:
		return []string{path.Join(d.source.dir, chartFile)}
	case overlayForm:
		return kustomizationFiles(d.source.dir)
	}
	return p.Repository.plainSetAt(d.source.dir, d.Environment, p.names).files
}

// environmentFiles returns the files of a draft that are named after its environment.
func (p *proposer) environmentFiles(d *draft) []string {
	isNamed := func(file string) bool { return d.source.environment != "" || p.names.ofFile(file) == d.Environment }
	return append(filter(p.sourceFiles(d), isNamed), valuesFilesIn(d.document)...)
}
