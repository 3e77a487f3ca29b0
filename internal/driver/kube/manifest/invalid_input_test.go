package manifest

import (
	"fmt"
	"strings"
	"testing"
)

func TestPayloadsThatAreRefused(t *testing.T) {
	t.Parallel()
	const secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n"
	const job = "apiVersion: batch/v1\nkind: Job\n"
	list := func(items int) string {
		return `{"apiVersion": "v1", "kind": "ConfigMapList", "items": [` + strings.Repeat(`{"metadata": {"name": "a"}},`, items) + "]}"
	}
	for name, test := range map[string]struct {
		text         string
		allowSecrets bool
		failure      string
	}{
		"one object":                 {text: job + "metadata: {name: a}"},
		"only a comment":             {text: "# disabled\n---\n", failure: "they hold no object"},
		"a Secret with data":         {text: secret + "data: {a: eA==}", failure: "holds Secret db, which would be visible"},
		"a Secret with stringData":   {text: secret + "stringData: {a: x}", failure: "holds Secret db, which would be visible"},
		"an allowed Secret":          {text: secret + "data: {a: eA==}", allowSecrets: true},
		"a Secret without values":    {text: secret + "data: {a: '', b: null}"},
		"a Secret of another group":  {text: strings.Replace(secret, "v1", "example.test/v1", 1) + "data: {a: eA==}"},
		"only a generateName":        {text: job + "metadata: {generateName: a-}", failure: "has no metadata.name; " + GenerateNameRemedy},
		"a name with a generateName": {text: job + "metadata: {name: a, generateName: a-}"},
		"no name":                    {text: job, failure: "has no metadata.name"},
		"the most objects":           {text: list(maxObjects)},
		"too many objects":           {text: list(maxObjects + 1), failure: "they hold more than 10000 objects; split the Unit"},
	} {
		objects, err := Read(map[string][]byte{"a.yaml": []byte(test.text)})
		if err == nil {
			err = objects.Check(test.allowSecrets)
		}
		if (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
			t.Errorf("%s: want the error %q, got %v", name, test.failure, err)
		}
	}
}

// An inventory decides what is pruned, so a damaged entry is an error in both of its stored forms.
func TestIncompleteInventoryEntriesAreRefused(t *testing.T) {
	t.Parallel()
	for id, complete := range map[ID]bool{
		{APIVersion: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "a"}:            true,
		{APIVersion: "rbac.authorization.k8s.io/v1", Kind: "ClusterRole", Name: "a|b"}: true,
		{Kind: "ConfigMap", Namespace: "shop", Name: "a"}:                              false,
		{APIVersion: "v1", Namespace: "shop", Name: "a"}:                               false,
		{APIVersion: "v1", Kind: "ConfigMap", Namespace: "shop"}:                       false,
	} {
		decoded, decodeErr := DecodeID(id.Encode())
		checkErr := CheckInventory([]ID{id})
		if complete && (decoded != id || decodeErr != nil || checkErr != nil) {
			t.Errorf("%s: want it accepted, got %v, %v and %v", id.Encode(), decoded, decodeErr, checkErr)
		}
		refused := strings.Contains(fmt.Sprint(decodeErr), "is not APIVERSION|KIND|NAMESPACE|NAME") &&
			strings.Contains(fmt.Sprint(checkErr), "an object has no apiVersion, kind or name")
		if !complete && !refused {
			t.Errorf("%s: want it refused twice, got %v and %v", id.Encode(), decodeErr, checkErr)
		}
	}
	if id, err := DecodeID("v1|ConfigMap|a"); err == nil {
		t.Errorf("want an entry with three parts refused, got %v", id)
	}
}
