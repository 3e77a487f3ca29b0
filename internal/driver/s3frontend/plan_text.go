package s3frontend

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maxShown is the number of changes that a plan lists for each action.
const maxShown = 100

func firstShown[T any](list []T) []T { return list[:min(len(list), maxShown)] }

// writeList writes a line for each of the first items of a list, and then the number of the others.
func writeList[T any](b *strings.Builder, list []T, line func(T) string) {
	for _, item := range firstShown(list) {
		fmt.Fprintf(b, "  %s\n", line(item))
	}
	if len(list) > maxShown {
		fmt.Fprintf(b, "    and %d more\n", len(list)-maxShown)
	}
}

// changes returns the difference as the changes of a plan. The counts are complete, but the lists are cut at maxShown.
func (d difference) changes(bucket string) driver.Changes {
	c := driver.Changes{Create: len(d.added), Update: len(d.changed), Destroy: len(d.removed) + len(d.overwritten)}
	add := func(action, key string) {
		c.Resources = append(c.Resources, driver.ResourceChange{Address: address(bucket, key), Action: action})
	}
	for _, o := range slices.Concat(firstShown(d.lost()), firstShown(d.superseded())) {
		add("destroy", o.Key)
	}
	for _, f := range firstShown(d.changed) {
		add("update", f.Key)
	}
	for _, f := range firstShown(d.added) {
		add("create", f.Key)
	}
	return c
}

// releaseChanges is changes for a release, whose foreign objects are known. Its other removals are routine.
func (d difference) releaseChanges(bucket string) driver.Changes {
	c := d.changes(bucket)
	c.Superseded = c.Destroy - len(d.lost())
	own := c.Resources[len(firstShown(d.lost())):]
	for i := range own {
		own[i].Routine = own[i].Action == "destroy"
	}
	return c
}

func address(bucket, key string) string { return "s3://" + bucket + "/" + key }

// text describes the changes for a plan.
func (d difference) text(spec spec) string {
	if len(d.added)+len(d.changed)+len(d.removed) == 0 {
		return fmt.Sprintf("s3://%s is up to date with %s.\n", spec.Inputs.Bucket, spec.Inputs.Bundle)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "Publication of %s to s3://%s:\n", spec.Inputs.Bundle, spec.Inputs.Bucket)
	writeList(&b, d.added, func(f file) string { return changeLine("+", f.Key, f.Size) })
	writeList(&b, d.changed, func(f file) string {
		return strings.Join(append([]string{changeLine("~", f.Key, f.Size)}, d.headerChanges[f.Key]...), ", ")
	})
	writeList(&b, d.superseded(), func(o object) string { return changeLine("-", o.Key, o.Size) })
	b.WriteString(foreignText(d.lost()))
	if len(d.kept) > 0 {
		fmt.Fprintf(&b, "  keeps %s\n", d.keptText())
	}
	fmt.Fprintf(&b, "  %d files stay as they are", len(d.same))
	if id := spec.Inputs.Distribution; id != "" {
		fmt.Fprintf(&b, "; the paths /* of CloudFront distribution %s are invalidated", id)
	}
	b.WriteString("\n")
	return b.String()
}

func changeLine(sign, key string, size int64) string {
	return fmt.Sprintf("%s %q (%s)", sign, key, bytesText(size))
}

// foreignText lists the removed objects that the Unit did not publish.
func foreignText(foreign []object) string {
	var b strings.Builder
	writeList(&b, foreign, func(o object) string { return changeLine("-", o.Key, o.Size) + ", not published by this Unit" })
	return b.String()
}

func (d difference) keptText() string {
	return wording.Count(len(d.kept), "asset") + " of earlier releases, for pages that are still open"
}
