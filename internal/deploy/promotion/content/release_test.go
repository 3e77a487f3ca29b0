package content_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestRelease(t *testing.T) {
	t.Parallel()
	runTable(t, resource.PromotionSelection{}, []row{
		{name: "leaves own files that were rebased with later shared ones", history: "own2 shared2 rebase", want: ""},
		{name: "takes HEAD if the source runs its shared files", history: "shared2 deploy own2", want: "shared2 own2"},
		{name: "keeps its files and takes HEAD's documents", history: "own2 release shared2 own3 document2", want: "own2 document2"},
		{name: "takes the counterpart's commit", history: "shared2 deploy shared3 own2", want: "shared2"},
		{name: "takes the text that the source runs", history: "text2 deploy text3", want: "text2"},
		{name: "skips a pending Unit", history: "add-blog", want: "SKIPS"},
		{name: "skips a Unit whose proven commit is collected", history: "shared2 deploy lose", want: "SKIPS shop/app"},
		{name: "releases it once the source has replaced the collected commit", history: "shared2 deploy lose deploy", want: "shared2"},
		{name: "releases a new Unit that the source runs", history: "add-blog deploy", want: "blog/app"},
		{name: "warns of a lost hotfix", history: "branch shared2 hotfix back", want: "DROPS"},
		{name: "warns of a reverted change", history: "shared2 deploy shared1", want: "shared2 RESTORES"},
	})
}
