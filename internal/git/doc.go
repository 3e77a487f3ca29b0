// Package git groups the packages that read, fetch and push commits. They are the only users of go-git, and know nothing of documents.
//
//   - clone: the user's clone and its working directory, which are only read
//   - gitstate: the private object store, layered over the clone's objects. It fetches, and pushes by compare-and-swap.
//   - push: the queue that commits changes, lets them share a push, and builds them again after a lost race
//   - transport: the connections to a remote, with their credentials
//   - gittest, storetest: repositories, servers and stores for tests
package git
