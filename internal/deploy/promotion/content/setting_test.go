package content_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestSetting(t *testing.T) {
	t.Parallel()
	runTable(t, resource.PromotionSelection{Setting: true}, []row{
		{name: "brings a document and no shared content", history: "shared2 text2 deploy document2", want: "document2"},
		{name: "finds the commit with only its own files", history: "own2 shared2", want: "own2"},
		{name: "picks own files that follow shared ones", history: "shared2 own2 own3", want: "own3"},
		{name: "picks them beside a hotfix of shared files", history: "branch shared2 hotfix back own2", want: "shared2 own2"},
		{name: "refuses own files that were rebased with shared ones", history: "shared2 own2 rebase", wantError: "may depend on unreleased"},
		{name: "refuses them in the other order too", history: "own2 shared2 rebase", wantError: "may depend on unreleased"},
		{name: "keeps a hotfix of the files", history: "branch shared2 hotfix back document2", want: "shared2 document2"},
		{name: "keeps a hotfix of the document", history: "branch document2 hotfix back own2", want: "own2 document2"},
		{name: "refuses to undo a hotfix of the document", history: "branch document2 hotfix back document3", wantError: "changes its documents"},
		{name: "refuses to undo a hotfix of its own files", history: "branch own2 hotfix back own3", wantError: "changes its files"},
		{name: "leaves out a new service", history: "add-blog deploy", want: ""},
	})
}
