package scenarios

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// externalTemplate has a Stack whose template comes from library/service.yaml on main. The tag valid has these files.
const externalTemplate = `stack dev/shop; copy template library/service.yaml
	set template spec {source: {fromGit: {repository: ., revision: main, path: library/service.yaml}}}; tag valid`

const applyValid = "checkout main valid; push; apply -e dev --authored; prints TEMPLATE service is"

var librarySteps = map[string]enginetest.Step{
	// hide-library points the template to a server that answers as a forge does for a private repository.
	"hide-library": func(w *enginetest.World, _ string) {
		server := httptest.NewServer(http.NotFoundHandler())
		w.T.Cleanup(server.Close)
		w.Do("set template spec.source.fromGit.repository " + server.URL + "/library.git")
	},
}

func TestTemplateFromGit(t *testing.T) {
	enginetest.Table{
		Steps: librarySteps,
		Given: externalTemplate,
		Rows: []enginetest.Row{{
			Name:    "a private repository",
			Given:   "hide-library; push",
			Refuses: "apply -e dev --authored",
			Says:    "for a private repository, GITOPSCTR_TEMPLATE_TOKEN",
			Allows:  applyValid,
		}, {
			Name:    "an invalid address",
			Given:   "set template spec.source.fromGit.repository https://; push",
			Refuses: "apply -e dev --authored",
			Says:    "/spec/source/fromGit/repository:",
			Allows:  applyValid,
		}, {
			Name:    "a missing repository",
			Given:   "set template spec.source.fromGit.repository ${dir}/missing; push",
			Refuses: "apply -e dev --authored",
			Says:    "/spec/source/fromGit/repository: cannot be read",
			Allows:  applyValid,
		}, {
			Name:    "a missing revision",
			Given:   "set template spec.source.fromGit.revision nowhere; push",
			Refuses: "apply -e dev --authored",
			Says:    `/spec/source/fromGit/revision:…"nowhere"`,
			Allows:  "tag nowhere; apply -e dev --authored",
		}, {
			Name:    "a missing file",
			Given:   "remove library; push",
			Refuses: "apply -e dev --authored",
			Says:    "/spec/source/fromGit/path:…library/service.yaml: the file does not exist",
			Allows:  applyValid,
		}, {
			Name:    "a directory",
			Given:   "set template spec.source.fromGit.path library; push",
			Refuses: "apply -e dev --authored",
			Says:    "library: is not a regular file",
			Allows:  applyValid,
		}, {
			Name:    "another digest",
			Given:   "set template spec.source.fromGit.documentDigest sha256:" + strings.Repeat("0", 64) + "; push",
			Refuses: "apply -e dev --authored",
			Says:    "/spec/source/fromGit/documentDigest:…has the digest sha256:…not this one",
			Allows:  applyValid,
		}, {
			Name:    "another name",
			Given:   "set library/service.yaml metadata.name other; push",
			Refuses: "apply -e dev --authored",
			Says:    `is "other", but the template that takes it is "service"`,
			Allows:  applyValid,
		}, {
			Name:    "a source of its own",
			Given:   "copy template library/service.yaml; push",
			Refuses: "apply -e dev --authored",
			Says:    "library/service.yaml: /spec/source: an external template cannot have a source of its own",
			Allows:  applyValid,
		}},
	}.Run(t)
}

func TestTemplateIsTooLarge(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	w := enginetest.New(t)
	w.Do(externalTemplate)
	w.Write("library/service.yaml", strings.Repeat("#", document.MaxSize+1))
	w.Do("push; ! apply -e dev --authored; prints /spec/source/fromGit/path:…a document may have; " + applyValid)
}

func TestTemplateFromPromotion(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop; stack prod/shop; deploy dev; set template spec {source: {fromPromotion: {stack: shop}}}; push",
		Rows: []enginetest.Row{{
			Name:    "without a promotion",
			Refuses: "apply -e prod --authored",
			Says:    "a template is taken from a promotion only by promote",
			Allows:  "promote -e prod; deploy prod; live prod/shop/api v1",
		}, {
			Name:    "a Stack that the source lacks",
			Given:   "replace template shop blog; push",
			Refuses: "promote -e prod",
			Says:    "/spec/source/fromPromotion/stack:…name a Stack of the promoted environment",
			Allows:  "replace template blog shop; push; promote -e prod",
		}},
	}.Run(t)
}

func TestUntrustedCodeReadsNoOtherRepository(t *testing.T) {
	t.Setenv("PATH", "")
	library, w := enginetest.New(t), enginetest.New(t)
	library.Do(externalTemplate)
	w.Do(externalTemplate + "; set template spec.source.fromGit.repository " + library.URL + "; push")
	request := apply.Request{Target: environment.Target{Environment: "dev"}, Authored: true, SourceRevision: "HEAD", Dry: true,
		Untrusted: &driver.UntrustedSource{Reason: "it is from a fork"}}
	_, err := w.Engine().Apply(t.Context(), request)
	if want := "untrusted code cannot read an external repository"; !strings.Contains(fmt.Sprint(err), want) {
		t.Fatalf("want %q, got %v", want, err)
	}
	w.Do("apply -e dev --authored") // untrusted code may use the template that the environment has
	_, err = w.Engine().Apply(t.Context(), request)
	w.Check(err)
}
