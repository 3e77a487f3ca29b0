// Package stack makes Units of StackTemplates and Stacks (specification, chapter E).
//
// Its central idea is that a projection is a value: from a template, parameters and a selection come the declarations of
// Units, always the same ones, and from the desired Units that stand for them come the bindings. The package reads no files,
// asks no Git repository and publishes nothing; where history or evidence is asked for, the caller brings the answer.
package stack

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
)

// A Template is the content of a StackTemplate, in normal form.
type Template struct {
	// File and Name are those of the document; errors name the file.
	File, Name string
	// Parameters are the declared ones: a list of {name, type} in authored order.
	Parameters *document.Node
	// UnitTemplates hold {apiVersion, kind, spec, dependsOn} by local name, in authored order, references in normal form.
	UnitTemplates *document.Node
}

// A Unit is one declaration of a Stack.
type Unit struct {
	// Name is the local one.
	Name, APIVersion, Kind string
	// Spec has its parameters replaced and its source normalized; other references stand as in the template, with local names.
	Spec *document.Node
	// DependsOn are local names in authored order.
	DependsOn []string
}

// UnitTemplate is where the template of a Unit is in a StackTemplate, a JSON Pointer.
func UnitTemplate(unit string) string { return "/spec/unitTemplates/" + document.PointerToken(unit) }

// NewTemplate reads the content of a StackTemplate and checks it in itself (chapter E, 2.1): parameters are declared once, and
// dependencies name other Units of the template, without a cycle. All faults come joined.
func NewTemplate(file, name string, spec *document.Node) (*Template, error) {
	faults := faultList{file: file}
	declared := map[string]bool{}
	for i, p := range spec.Get("parameters").Items() {
		if declared[p.Get("name").Str()] {
			faults.add(p, fmt.Sprintf("/spec/parameters/%d/name", i),
				fmt.Sprintf("the parameter %q is declared twice", p.Get("name").Str()), "remove one of them")
		}
		declared[p.Get("name").Str()] = true
	}
	templates := document.NewMap()
	g, edges := &graph.Graph{}, map[string][]string{}
	for _, f := range spec.Get("unitTemplates").Fields() {
		at := "/spec/unitTemplates/" + document.PointerToken(f.Key)
		dependsOn := f.Value.Get("dependsOn")
		if dependsOn.IsNull() {
			dependsOn = document.NewList()
		}
		for i, d := range dependsOn.Items() {
			switch pointer := fmt.Sprintf("%s/dependsOn/%d", at, i); {
			case d.Str() == f.Key:
				faults.add(d, pointer, "a Unit cannot depend on itself", "remove it")
			case !spec.Get("unitTemplates").Has(d.Str()):
				faults.add(d, pointer, fmt.Sprintf("the template has no Unit %q", d.Str()), "correct the name")
			default:
				edges[f.Key] = append(edges[f.Key], d.Str())
			}
		}
		g.Add(f.Key, edges[f.Key]...)
		normal, err := expression.Normal(f.Value.Get("spec"), false)
		if err != nil {
			var fault *document.Error
			if errors.As(err, &fault) {
				placed := *fault
				placed.File, placed.Pointer = file, at+fault.Pointer
				faults.all = append(faults.all, &placed)
				continue
			}
			return nil, err
		}
		templates.Add(document.Field{Key: f.Key, Line: f.Line, Column: f.Column, Value: document.NewMap(
			document.NewField("apiVersion", f.Value.Get("apiVersion")), document.NewField("kind", f.Value.Get("kind")),
			document.NewField("spec", normal), document.NewField("dependsOn", dependsOn))})
	}
	for _, cycle := range g.Cycles() {
		faults.add(spec.Get("unitTemplates").Get(cycle[0]), "/spec/unitTemplates/"+cycle[0]+"/dependsOn",
			"the Units depend on each other: "+strings.Join(cycle, ", "), "remove one of the dependencies")
	}
	if err := faults.err(); err != nil {
		return nil, err
	}
	return &Template{File: file, Name: name, Parameters: spec.Get("parameters"), UnitTemplates: templates}, nil
}

// ContentDigest identifies what the template says, whatever the order of its parts (chapter E, 4.1).
func (t *Template) ContentDigest() string {
	return resource.TemplateContentDigest(t.Parameters, t.UnitTemplates)
}

// HasRepositorySource tells whether a Unit takes files of a repository, so that the template needs a source context
// (chapter E, 4.4).
func (t *Template) HasRepositorySource() bool {
	return slices.ContainsFunc(t.UnitTemplates.Fields(), func(f document.Field) bool { return hasSource(f.Value.Get("spec")) })
}

func hasSource(n *document.Node) bool {
	return anywhere(n, func(n *document.Node) bool {
		source := n.Get("source")
		return !source.IsNull() && anywhere(source,
			func(n *document.Node) bool { return n.Has("path") || n.Has(string(expression.FromParameter)) })
	})
}

// anywhere tells whether a mapping in n, or n itself, is one that is asked for.
func anywhere(n *document.Node, is func(*document.Node) bool) bool {
	switch {
	case n == nil:
		return false
	case n.Kind == document.List:
		return slices.ContainsFunc(n.Items(), func(item *document.Node) bool { return anywhere(item, is) })
	case n.Kind == document.Map:
		return is(n) || slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return anywhere(f.Value, is) })
	}
	return false
}
