package pullrequests

import (
	"fmt"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// changes lists what a commit has changed for one Unit.
type changes struct {
	// files are base names, and fields the last parts of their paths in the spec.
	files, fields []string
	// producers are the direct and indirect producers that have changes of their own, or read such a producer.
	producers []string
}

// changesOf compares a project with the deployed one.
func changesOf(w workspace, p *project) map[string]changes {
	deployed := newProject(w.setup)
	oldFiles, newFiles := w.files(deployed), w.files(p)
	all := map[string]changes{}
	for _, r := range []*reader{&p.net.reader, &p.db.reader, &p.app.reader, p.job, p.site} {
		c := changes{fields: changedFields(deployed.specs()[r.name], p.specs()[r.name])}
		for name, content := range newFiles {
			isShared := strings.HasPrefix(name, "modules/") && r.reads["zones"] != ""
			if (isShared || strings.HasPrefix(name, r.name+"/")) && content != oldFiles[name] {
				c.files = append(c.files, path.Base(name))
			}
		}
		if producer := all[r.producer]; len(producer.files)+len(producer.fields)+len(producer.producers) > 0 {
			c.producers = append(slices.Clone(producer.producers), r.producer)
		}
		all[r.name] = c
	}
	return all
}

// changedFields returns the keys whose values differ, at any depth.
func changedFields(before, after object) (keys []string) {
	for _, key := range slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after))) {
		if reflect.DeepEqual(before[key], after[key]) {
			continue
		}
		was, _ := before[key].(object)
		is, _ := after[key].(object)
		keys = slices.Concat(keys, []string{key}, changedFields(was, is))
	}
	return keys
}

var (
	namedFile     = regexp.MustCompile(`\w+\.(tf|sh|yaml)\b`)
	namedField    = regexp.MustCompile(`\b(?:inputs|terraform|materialize|delivery|commands)\.(?:variables\.|values\.)?(\w+)|\bvariable (\w+)`)
	namedSettings = regexp.MustCompile(`specification changed|settings changed`)
	namedUnit     = regexp.MustCompile(`\b(net|db|app|job|site)\b`)
)

// wrongReasons returns the files, fields and producers that a Unit's reason names, although the commit has not changed them.
func wrongReasons(check run, all map[string]changes) (faults []string) {
	for name, u := range check.units {
		changed := all[name]
		require := func(named string, among []string) {
			if !slices.Contains(among, named) {
				faults = append(faults, fmt.Sprintf("the reason of %s names %s: %s", name, named, u.Reason))
			}
		}
		for _, file := range namedFile.FindAllString(u.Reason, -1) {
			require(file, changed.files)
		}
		for _, match := range namedField.FindAllStringSubmatch(u.Reason, -1) {
			require(match[1]+match[2], changed.fields)
		}
		if words := namedSettings.FindString(u.Reason); words != "" && len(changed.fields) == 0 {
			require(words, nil)
		}
		for _, unit := range namedUnit.FindAllString(u.Reason, -1) {
			require(unit, append(slices.Clone(changed.producers), name))
		}
	}
	return faults
}
