package tgconfig

import (
	"fmt"
	"strings"
	"testing"
)

func TestIncludedFileMustBeInTheRepository(t *testing.T) {
	t.Parallel()
	for included, want := range map[string]string{
		"../root.hcl": "<nil>",
		"../gone.hcl": "app/terragrunt.hcl line 2: the included file is not in the repository",
	} {
		_, err := readerOf(files{"root.hcl": "", "app/terragrunt.hcl": fmt.Sprintf("\ninclude { path = %q }", included)}).Read("app", nil)
		if fmt.Sprint(err) != want {
			t.Errorf("%s: want %s, got %v", included, want, err)
		}
	}
}

func TestGeneratedUnitNeedsItsBlockAndItsSource(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ source, dir, failure string }{
		"a local source":   {source: "../units/app", dir: "a"},
		"a remote source":  {source: "git::x", dir: "a"},
		"a missing source": {"../units/gone", "a", "its source units/gone is not in the repository"},
		"another unit":     {"../units/app", "b", "does not generate dev/" + StackDir + "/b"},
	} {
		reader := readerOf(files{"units/app/terragrunt.hcl": "", "dev/" + StackFile: fmt.Sprintf("unit \"a\" {\nsource = %q\npath = \"a\"\n}", test.source)})
		_, err := reader.ReadGenerated("dev", "dev/"+StackDir+"/"+test.dir, nil)
		if (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
			t.Errorf("%s: want the error %q, got %v", name, test.failure, err)
		}
	}
}
