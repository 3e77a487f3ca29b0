package workflowfile

import (
	"cmp"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// This file chooses the variant of the Action. Most Units either run in the container or certainly need the host. A Terraform root that
// may start a program is in between: it gets the host variant in a new file, but an existing file may work well without it.

// A ProgramRoot is a Terraform root that may start a program, with the first place that shows it.
type ProgramRoot struct {
	Dir string
	Use driver.ProgramUse
}

// needsOfUses returns the needs of the root in dir that follow from the places where it may start a program.
func needsOfUses(tree fs.FS, dir string, uses []driver.ProgramUse) (n Needs) {
	if len(uses) > 0 {
		n.ProgramRoots = []ProgramRoot{{dir, uses[0]}}
	}
	for _, use := range uses {
		n.Toolchains = append(n.Toolchains, toolchainsOf(tree, dir, driver.Program{Name: use.Plugin})...)
	}
	return n
}

// A runtime is the place where the jobs of an existing file run their tools.
type runtime int

const (
	noFile runtime = iota
	container
	// hostedRunner is the host variant on the generated runner, which has neither Terraform nor OpenTofu.
	hostedRunner
	// ownRunner is the host variant on a runner of the team, which may have its own tools.
	ownRunner
)

// containerKubeconfig matches the two ways to give the container a kubeconfig: the variable, and its own home directory.
var containerKubeconfig = regexp.MustCompile(`\bKUBECONFIG[:=]|_github_home/\.kube`)

// WithVariantOf returns the workflow with the variant of an existing file, which may be empty.
func (w Workflow) WithVariantOf(existing []byte) Workflow {
	jobs := field(parseNode(string(existing)), "jobs")
	switch usesHost := actionIn(jobs).host || strings.Contains(string(existing), "/host@"); {
	case jobs == nil:
		w.runtime = noFile
	case !usesHost:
		w.runtime = container
	case textOf(field(jobs, checkJob, "runs-on")) == "ubuntu-latest":
		w.runtime = hostedRunner
	default:
		w.runtime = ownRunner
	}
	w.passesKubeconfig = w.runtime == container && containerKubeconfig.Match(existing)
	w.keepsQueuedRuns = jobs != nil && !slices.ContainsFunc(w.stages(), func(s stage) bool {
		return textOf(field(jobs, s.id, "concurrency", "queue")) != "max"
	})
	w.hasCacheStep = w.runtime == hostedRunner && strings.Contains(string(existing), cacheStepName)
	return w
}

// Host reports whether the jobs use the host variant of the Action instead of the container. All jobs use the same variant, so that
// plans and deployments run the same tools.
func (w workflowData) Host() bool {
	return w.runtime == hostedRunner || w.runtime == ownRunner || w.Action.host || w.installsTools()
}

// installsTools reports whether the jobs set up the Units' tools, which only the host variant can use. If the team chose that variant
// and no Unit needs it, the tools are the team's concern.
func (w workflowData) installsTools() bool {
	needs := w.needs(w.checked()...)
	lacksKubeconfig := needs.Kubeconfig && !w.passesKubeconfig // the container has its own home directory
	leavesContainer := w.runtime == container && w.Action.host // the jobs lose its OpenTofu
	servesRoots := len(needs.ProgramRoots) > 0 && (w.runtime == noFile || w.runtime == hostedRunner)
	servesCache := w.hasCacheStep || (needs.WritesCache && w.IsNew())
	return needs.Host || w.DefaultTool.needsSetup() || lacksKubeconfig || leavesContainer || servesRoots || servesCache
}

// ProgramNotes names the roots that may start a program, if a workflow file runs them in the container.
func (w Workflow) ProgramNotes(file []byte) []scaffold.Note {
	w = w.WithStagesOf(file).WithVariantOf(file)
	roots := slices.SortedStableFunc(slices.Values(w.needs(w.checked()...).ProgramRoots), func(a, b ProgramRoot) int {
		return strings.Compare(a.Dir, b.Dir)
	})
	if w.runtime != container || len(roots) == 0 {
		return nil
	}
	use := roots[0].Use
	place := use.File
	if use.Line > 0 {
		place += fmt.Sprintf(":%d", use.Line)
	}
	action := cmp.Or(actionIn(field(parseNode(string(file)), "jobs")), defaultAction())
	note := scaffold.Note{Text: fmt.Sprintf("Terraform may start a program that the Action's container lacks, such as aws or python3, because %s has %s; "+
		"if so, switch to the host variant with gitopsctr create workflow --force --action %s", place, use.Cause, action.uses(true))}
	for _, root := range roots {
		note.Places = append(note.Places, root.Dir)
	}
	note.Places = slices.Compact(note.Places)
	return []scaffold.Note{note}
}
