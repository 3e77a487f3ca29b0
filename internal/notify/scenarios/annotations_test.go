package scenarios

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

// An edit is what a pull request does to one block.
type edit int

const (
	untouched edit = iota
	commented
	updated
	replaced
	removed
)

var (
	annotationLine  = regexp.MustCompile(`(?m)^::(notice|warning) (?:file=([^,]+),line=(\d+),)?title=(?:shop/)?app in dev [^:]*::(.*)`)
	resourceAddress = regexp.MustCompile(`terraform_data\.r(\d)`)
)

// writeModules writes a root and its module, which get the blocks r0, r1, … in turns. It returns the place of the line that decides the
// change of each block.
func writeModules(w *enginetest.World, edits []edit) map[int]string {
	names := []string{"modules/app/blocks.tf", "modules/shared/main.tf"}
	files := [][]string{{"module \"shared\" {", `  source = "../shared"`, "  count = 2", "}"}, {"# shared"}}
	places := map[int]string{}
	for i, e := range edits {
		add := func(lines ...string) { files[i%2] = append(files[i%2], lines...) }
		attribute := func(name string, changedBy edit) {
			add(fmt.Sprintf("  %s = %t # %d", name, e >= changedBy, e))
			if e == changedBy {
				places[i] = fmt.Sprintf("%s:%d", names[i%2], len(files[i%2]))
			}
		}
		comments := slices.Repeat([]string{"# a note"}, int(e))
		add(comments...)
		if e == removed {
			places[i] = ":"
			continue
		}
		add(fmt.Sprintf(`resource "terraform_data" "r%d" {`, i))
		add(comments...)
		attribute("input", updated)
		attribute("triggers_replace", replaced)
		add("}", "")
	}
	for i, name := range names {
		w.Write(name, strings.Join(files[i], "\n")+"\n")
	}
	return places
}

func TestEachAnnotationIsInTheBlockThatItNames(t *testing.T) {
	hosttest.Long(t)
	hosttest.Tool(t, "tofu")
	settings := func() string {
		return "{variables: {}, observeOutputs: [], backend: {path: " + t.TempDir() + "/state}}"
	}
	t.Run("a direct Unit", func(t *testing.T) {
		checkAnnotations(t, "unit dev/app; set dev/app spec.terraform "+settings(), hosttest.Sized[uint64](t, 0, 3, 30))
	})
	t.Run("the Unit of a Stack", func(t *testing.T) {
		checkAnnotations(t, "stack dev/shop; set template spec.unitTemplates {app: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, "+
			"spec: {source: {path: modules/app}, terraform: "+settings()+"}}}", hosttest.Sized[uint64](t, 0, 1, 5))
	})
}

// checkAnnotations plans random edits of modules/app. The steps given declare its Unit.
func checkAnnotations(t *testing.T, given string, seeds uint64) {
	const blocks = 8
	withRealTool := func(c *engine.Config) {
		c.Drivers["Terraform"] = terraform.New(terraform.Options{Env: os.Environ(), Mask: c.Masker})
	}
	start := enginetest.New(t)
	start.Configure = withRealTool
	start.Do(given)
	start.Write("modules/app/main.tf", "terraform {\n  backend \"local\" {}\n}\n")
	writeModules(start, make([]edit, blocks))
	start.Do("deploy dev")
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random, edits := rand.New(rand.NewPCG(seed, 0)), make([]edit, blocks)
			for i := range edits {
				edits[i] = edit(random.IntN(int(removed)))
			}
			edits[random.IntN(blocks)] = removed
			r := &repository{World: start.Fork(t), forge: forgetest.New(t), runOf: map[int]int{}, environment: "dev"}
			r.Configure = withRealTool
			want := writeModules(r.World, edits)
			r.do("propose")
			annotations, named := annotationLine.FindAllStringSubmatch(r.Stdout, -1), map[int]bool{}
			for _, a := range annotations {
				for _, address := range resourceAddress.FindAllStringSubmatch(a[4], -1) {
					i, _ := strconv.Atoi(address[1]) // a digit
					named[i] = true
					if isLoss := edits[i] >= replaced; a[2]+":"+a[3] != want[i] || isLoss != (a[1] == "warning") {
						t.Errorf("want r%d at %q (loss: %t), got %s", i, want[i], isLoss, a[0])
					}
				}
			}
			if len(annotations) != len(want) || len(named) != len(want) {
				t.Errorf("want one annotation for each of %v, got:\n%s", want, r.Stdout)
			}
		})
	}
}
