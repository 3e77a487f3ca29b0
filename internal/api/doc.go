// Package api groups the packages that define the document formats (docs/spec/documents.md). They know nothing of Git or of drivers.
// Each may import those before it:
//
//   - document: YAML and JSON trees with positions, and the emitter whose bytes determine digests
//   - shape: the schema language, with checks, defaults and normal forms
//   - resource: the typed documents, such as a Unit and a Receipt, with their digests and UIDs
//   - records: the controller's hidden records, such as attempts, leases and tombstones
//   - expression: the references, such as fromReceipt
//   - changeset: normalised plans, their stored records and their comparison
//   - moved: the recorded moves of resources, and their composition for a rollback
package api
