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
	usedValues := p.usedValuesFiles()
	installed := p.installedReleases()
	for _, d := range filter(p.drafts, func(d *draft) bool { return d.overlap == accepted }) {
		p.notes.Merge(d.Notes)
		if dir := d.dir(); p.names.suggestsTest(dir) && !p.isAssigned(dir) {
			p.notes.Add(noteTestDirectory, d.place)
		}
		if d.source == nil {
			continue
		}
		p.remarkOnCounterparts(d)
		if d.Kind == releaseKind {
			p.remarkOnChart(d, usedValues, installed)
		}
	}
}

// remarkOnCounterparts notes the environments that lack an application which has sources for single environments.
func (p *proposer) remarkOnCounterparts(d *draft) {
	var lacking []string
	for _, e := range p.environments {
		isCounterpart := func(other source) bool { return p.runsIn(other, e) }
		if !e.Shared && e.Units[d.Name] == nil && !slices.ContainsFunc(p.sourcesByName[d.source.name], isCounterpart) {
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

// usedValuesFiles returns the values files of all Units and drafts.
func (p *proposer) usedValuesFiles() map[string]bool {
	var used []string
	for _, e := range p.environments {
		for _, u := range e.Units {
			used = append(used, valuesFilesIn(u)...)
		}
	}
	return setOf(used)
}

func (p *proposer) remarkOnChart(d *draft, usedValues, installed map[string]bool) {
	isLeftOut := func(f valuesFile) bool { return !usedValues[f.path] && f.looksUsed(p.names) }
	for _, f := range p.Repository.valuesCandidates(d.SourcePath, isLeftOut) {
		if slices.ContainsFunc(p.names, f.mentions) {
			p.notes.Add(noteUnusedValues, f.path)
		} else {
			p.notes.Add(noteValuesOfOtherEnvironment, f.path)
		}
	}
	hasChartName := d.ReleaseName == d.source.name
	if len(p.JobFiles) > 0 && !d.isPending() && hasChartName && !installed[d.ReleaseName] {
		p.notes.Add(noteGuessedRelease, d.place+" ("+d.ReleaseName+")")
	}
}

// helmCommand matches a command that installs a release, and captures its first argument if no flag with a value precedes it.
var helmCommand = regexp.MustCompile(`\bhelm +(?:upgrade|install)(?: +(?:--install|-i|--wait|--atomic|--create-namespace|(?:-n|--namespace)[ =]\S+))* +["']?([\w.-]+)["']? `)

// installedReleases returns the names of the releases that the CI configurations and scripts install.
func (p *proposer) installedReleases() map[string]bool {
	var installed []string
	for _, file := range p.JobFiles {
		data, _ := fs.ReadFile(p.Repository.tree, file) // an unreadable file confirms nothing
		installed = append(installed, captures(helmCommand, strings.ReplaceAll(string(data), "\\\n", " "))...)
	}
	return setOf(installed)
}

// compareExisting notes the answers that contradict an existing Unit, which init does not overwrite. dir is the Unit's source.
func (p *proposer) compareExisting(e Environment, name, dir string) {
	u, note := e.Units[name], noteKept
	if resource.StackOf(name) != "" {
		note = noteStackKept
	}
	for _, flag := range flagsByKind[u.Kind] {
		wanted, _ := p.Answers.value(flag, dir, e.Name) // an invalid answer matters only for a new Unit
		if flag == namespaceFlag && u.Kind == manifestsKind {
			if found := p.contentsOf(dir, e.Name); found.namespace() != "" {
				continue
			}
		}
		if existing := settingOf(u, flag); wanted != "" && existing != "" && existing != wanted {
			p.notes.Add(fmt.Sprintf(note, flag.Name), e.Name+"/"+name)
		}
	}
}
