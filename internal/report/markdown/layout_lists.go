package markdown

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// A unitList folds the Units of a group that needs no rows into one line.
type unitList struct {
	group phrase.Group
	// one and many complete the title, and noun names an item that does not fit the page.
	one, many, noun string
}

var unchangedList = unitList{phrase.Unchanged, "Unit is unchanged", "Units are unchanged", "unchanged Unit"}

// uncoveredList replaces unchangedList on the page of a drift check, where "unchanged" would claim that the Unit has not drifted.
var uncoveredList = unitList{phrase.Unchanged, "Unit is outside the drift check", "Units are outside the drift check", "unchecked Unit"}

var unitLists = map[phrase.Subject][]unitList{
	phrase.Plan: {{phrase.Idle, "Unit runs without changes", "Units run without changes", "idle Unit"}, unchangedList},
	phrase.Deployment: {
		{phrase.Idle, "Unit ran without changes", "Units ran without changes", "idle Unit"},
		{phrase.AppliedEarlier, "Unit was deployed by an earlier run", "Units were deployed by an earlier run", "deployed Unit"},
		{phrase.Postponed, "Unit was left out", "Units were left out", "left-out Unit"},
		unchangedList,
	},
	phrase.DriftCheck: {
		{phrase.Unchecked, "Unit was not checked", "Units were not checked", "unchecked Unit"},
		{group: phrase.Matching, noun: "matching Unit"},
	},
}

// hasRow reports whether a Unit does something, or needs something done. A plan shows its postponed changes in sections of their own.
func (l layout) hasRow(u report.UnitResult) bool {
	group := l.groups.Of(u)
	listed := slices.ContainsFunc(unitLists[l.groups.Subject], func(list unitList) bool { return list.group == group })
	return !listed && group != phrase.Postponed
}

// lists has the Units without a row.
func (l layout) lists(units []report.UnitResult) (sections []section) {
	if l.run.Status != nil { // its overview has every Unit, and knows of the changes that are pushed but not deployed
		return nil
	}
	for _, list := range unitLists[l.groups.Subject] {
		if l.beforeCheck && list == unchangedList {
			list = uncoveredList
		}
		if list.group == phrase.Matching {
			list.one, list.many = phrase.MatchingUnits(l.run)
		}
		var items []string
		for _, u := range l.groups.In(units, list.group) {
			items = append(items, l.listItem(u, list.group))
		}
		sections = append(sections, foldedList(wording.Plural(len(items), list.one, list.many), list.noun, items))
	}
	return sections
}

func (l layout) listItem(u report.UnitResult, group phrase.Group) string {
	item := codeSpan(shorten(u.Unit, 300))
	switch group {
	case phrase.Idle:
		return strings.TrimSuffix(item+": "+l.advising(prose).Because(u), ": ")
	case phrase.Unchecked:
		if _, drifted := l.drift.Since[u.Unit]; drifted {
			item += " (drifted at its last check)"
		}
		return item + ": " + cmp.Or(l.advising(prose).Because(u), inline(string(u.Outcome.General())))
	}
	return item
}

// foldedList returns a collapsed list. name is the noun for an item that does not fit.
func foldedList(title, name string, items []string) section {
	s := section{name: name, open: "\n<details><summary>" + title + "</summary>\n\n", close: "\n</details>\n"}
	for _, item := range items {
		s.parts = append(s.parts, part{"- " + item + "\n", rankUnchanged})
	}
	return s
}
