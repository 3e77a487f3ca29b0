package content_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestHotfix(t *testing.T) {
	t.Parallel()
	runTable(t, resource.PromotionSelection{Hotfix: true}, []row{
		{name: "brings files and keeps newer documents", history: "document2 text2 deploy release branch shared2", want: "shared2 document2 text2 unproven"},
		{name: "brings a document and keeps newer files", history: "shared2 deploy release branch document2", want: "shared2 document2"},
		{name: "brings a text", history: "branch text2", want: "text2 unproven"},
		{name: "needs no approval for files of the target alone", history: "branch own2", want: "own2"},
		{name: "needs no approval for files that the source runs", history: "shared2 deploy branch shared2", want: "shared2"},
		{name: "is not proven by a collected commit", history: "shared2 deploy lose branch shared2", want: "shared2 unproven"},
		{name: "refuses files from another version", history: "shared2 deploy release branch shared3", wantError: "changes its files"},
		{name: "refuses a document from another version", history: "document2 release branch document3", wantError: "changes its documents"},
		{name: "refuses a text from another version", history: "text2 deploy release branch text3", wantError: "changes its template"},
		{name: "accepts a cherry-pick of the target's version", history: "document2 release branch document2 document3", want: "document3"},
		{name: "replaces a blocked hotfix", history: "run document2 shared2 hotfix branch own2", want: "own2 REPLACES"},
		{name: "replaces the text of a blocked hotfix", history: "run text2 hotfix branch shared2", want: "shared2 unproven REPLACES"},
		{name: "keeps a blocked hotfix that it is built on", history: "run branch shared2 hotfix own2", want: "shared2 own2 unproven"},
		{name: "keeps a blocked hotfix if it changes another Unit", history: "run shared2 hotfix branch add-blog", want: "shared2 blog/app unproven"},
		{name: "must start from the release before a blocked hotfix", history: "shared2 deploy release run shared3 hotfix branch shared4",
			wantError: "changes its files"},
		{name: "releases a pending Unit", history: "branch add-blog", want: "blog/app unproven"},
		{name: "warns if it changes nothing", history: "branch", want: "NOTHING"},
	})
}
