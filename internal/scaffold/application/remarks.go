package application

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// remark notes the assumptions about the new Units, and what they leave out. It says nothing about the Units that exist.
func (p *proposer) remark() {
	for _, d := range filter(p.drafts, func(d *draft) bool { return d.verdict == accepted }) {
		p.notes.Merge(d.Notes)
		if d.source == nil {
			continue
		}
		p.remarkOnCounterparts(d)
		if d.Kind == releaseKind {
			p.remarkOnChart(d)
		}
	}
}

// remarkOnCounterparts notes the environments that lack an application which has sources for single environments.
func (p *proposer) remarkOnCounterparts(d *draft) {
	var lacking []string
	for _, e := range p.environments {
		isCounterpart := func(other source) bool { return other.name == d.source.name && p.runsIn(other, e) }
		if !e.Shared && e.Units[d.Name] == nil && !slices.ContainsFunc(p.sources, isCounterpart) {
			lacking = append(lacking, e.Name)
		}
	}
	if d.source.environment != "" && len(lacking) > 0 {
		p.notes.Add(fmt.Sprintf(noteNoCounterpart, wording.All(lacking)), d.place)
	}
}

// noteEmptySet explains why a directory of plain manifests has no workload for an environment.
func (p *proposer) noteEmptySet(s source, e Environment) {
	p.notes.Merge(p.Repository.plainSetAt(s.dir, e.Name, p.names).notes)
	p.notes.Add(fmt.Sprintf(noteNoWorkloadIn, e.Name), s.dir)
}

func (p *proposer) remarkOnChart(d *draft) {
	var used []string
	for _, e := range p.environments {
		for _, u := range e.Units {
			used = append(used, valuesFilesIn(u)...)
		}
	}
	for _, f := range p.Repository.valuesCandidates(d.SourcePath) {
		if f.looksUsed(p.names) && !slices.Contains(used, f.path) {
			p.notes.Add(noteUnusedValues, f.path)
		}
	}
	if len(p.JobFiles) > 0 && !d.isPending() && !p.jobInstalls(d.ReleaseName) {
		p.notes.Add(noteGuessedRelease, d.place+" ("+d.ReleaseName+")")
	}
}

// helmCommand matches a command that installs a release, and captures its first argument if no flag with a value precedes it.
var helmCommand = regexp.MustCompile(`\bhelm +(?:upgrade|install)(?: +(?:--install|-i|--wait|--atomic|--create-namespace|(?:-n|--namespace)[ =]\S+))* +["']?([\w.-]+)["']? `)

// jobInstalls reports whether a CI configuration or a script installs a release of this name.
func (p *proposer) jobInstalls(release string) bool {
	return slices.ContainsFunc(p.JobFiles, func(file string) bool {
		data, _ := fs.ReadFile(p.Repository.tree, file) // an unreadable file confirms nothing
		commands := helmCommand.FindAllStringSubmatch(strings.ReplaceAll(string(data), "\\\n", " "), -1)
		return slices.ContainsFunc(commands, func(match []string) bool { return match[1] == release })
	})
}

// compareExisting notes the answers that contradict an existing Unit, which init does not overwrite. dir is the Unit's source.
func (p *proposer) compareExisting(e Environment, u *resource.AuthoredUnit, dir string) {
	for _, flag := range flagsByKind[u.Kind] {
		wanted, _ := p.Answers.value(flag, dir, e.Name) // an invalid answer matters only for a new Unit
		if flag == namespaceFlag && u.Kind == manifestsKind {
			if found := p.contentsOf(dir, e.Name); found.namespace() != "" {
				continue
			}
		}
		if existing := settingOf(u, flag); wanted != "" && existing != "" && existing != wanted {
			p.notes.Add(fmt.Sprintf(noteKept, flag.Name), e.Name+"/"+u.Name)
		}
	}
}
