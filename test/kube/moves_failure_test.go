package kube

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

// The giver runs first, and the server fails its question about the receiver.
func TestMoveWhileTheReceiverCannotBeRead(t *testing.T) {
	t.Parallel()
	for _, giver := range []string{manifestsKind, releaseKind} {
		t.Run(giver, func(t *testing.T) {
			r := newRepository(t)
			var isDown atomic.Bool
			r.kubeconfig = r.behind(func(next http.Handler) http.Handler {
				return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
					if strings.Contains(request.URL.Query().Get("labelSelector"), "name=db") && isDown.Load() {
						http.Error(w, "etcdserver: request timed out", http.StatusInternalServerError)
						return
					}
					next.ServeHTTP(w, request)
				})
			})
			r.unitOfKind(giver, "app", configMap("cart", "x: one"), "")
			r.deployAuthored(0)
			uid := r.uids(configMaps)["cart"]

			r.unitOfKind(giver, "app", "", "")
			r.adopter(configMap("cart", "x: two"), "takeOwnership: true")
			isDown.Store(true)
			out := r.deployAuthored(1)
			r.wantSame("cart", uid)
			r.contains(out, "delete ConfigMap NS/cart: it may have moved to Unit db")
			isDown.Store(false)
			r.deployAuthored(0)
			r.wantSame("cart", uid)
			r.contains(r.value("cart", "x"), "two")
		})
	}
}
