package tgconfig

import "testing"

func TestModuleName(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]string{
		`../../../modules//app`:                "app",
		`${get_repo_root()}/modules/app/.`:     "app",
		`${get_repo_root()}/modules/generated`: "generated",
		`.`:                                    "app",
		`git::https://example.test/m.git//modules/app?ref=a/b`:    "app",
		`git::https://example.test/app.git?ref=${run_cmd("tag")}`: "app",
		`git@example.test:acme/app.git//.?ref=v1`:                 "app",
		`${get_repo_root()}`:                  "",
		`../../../modules/${run_cmd("name")}`: "",
		`${run_cmd("address")}`:               "",
	} {
		if got := read(t, "", `terraform { source = "`+source+`" }`, nil).ModuleName(); got != want {
			t.Errorf("%s: want %q, got %q", source, want, got)
		}
	}
	if got := read(t, "", "", nil).ModuleName(); got != "" {
		t.Errorf("without a source: want no name, got %q", got)
	}
}

// The template of a remote catalog may override the source of root.hcl.
func TestModuleOfARemoteTemplateHasNoName(t *testing.T) {
	t.Parallel()
	u, err := readerOf(files{
		"dev/" + StackFile: "unit \"a\" {\nsource = \"git::https://example.test/catalog.git//a\"\npath = \"a\"\n}",
		"root.hcl":         `terraform { source = "git::https://example.test/default.git" }`,
	}).ReadGenerated("dev", "dev/"+StackDir+"/a", nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := u.ModuleName(); got != "" {
		t.Errorf("want no name, got %q", got)
	}
}
