package model

import "testing"

// A rollback places its hold before it pushes its commit. Until then, the hold freezes a renamed consumer with a document that
// still has the earlier name of its producer. The consumer must take the producer's new values, as it does without a rename.
func TestFrozenConsumerFollowsItsRenamedProducer(t *testing.T) {
	t.Parallel()
	for stack, renamed := range map[string]bool{"shop": false, "store": true} {
		t.Run(stack, func(t *testing.T) {
			t.Parallel()
			w, good := deployed(t, settings{}, "net", "app", "shop")
			w.renamed["shop"] = renamed
			w.release("shop", "v2")
			w.start(w.deploy(), fault{event: fail, at: "plan " + stack + "/db"})
			w.start(rollBack("dev", good), fault{event: pause, at: "push", skip: 1})

			w.must(convergeIn("dev"))
			w.expectCurrent()
		})
	}
}
