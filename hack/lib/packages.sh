# shellcheck shell=bash
# Divides the packages among the steps of .ci/run. internal/architecture tests that each belongs to one.

# The drivers that the light build leaves out, the libraries that only they use, and the tests that need them.
heavy_packages='/internal/(driver/(helm|kube|manifests|oci|ociimages|s3frontend|vitebundle)(/|$)|scaffold/workflowfile$)|/test/(interop|pullrequests)$'

# The suites that have their own script in hack/suites, or their own nightly step.
separate_suites='/test/(bench|e2e|frontend|gitea|kube|pods|shop)$'

# readme_packages: prints the packages that README's command tests: the stored bytes, references, Receipts, and the scripts. Linking a
# test takes longer than running most of them, so the list is short.
readme_packages() {
    go list -e -find -tags light ./internal/api/... ./internal/project/stack ./internal/state/{desired,observed} ./test/scripts
}

# light_packages: prints the packages whose tests need only the light build and no server.
light_packages() {
    go list -e -find -tags light ./... | grep -Ev -e "$heavy_packages" -e "$separate_suites"
}

# scenario_packages: prints those that hack/suites/scenarios.sh links into one program.
scenario_packages() {
    light_packages | grep '/internal/.*/scenarios$'
}

# other_light_packages: prints those that README's command and that script leave out.
other_light_packages() {
    light_packages | grep -vxFf <(readme_packages; scenario_packages)
}

# complete_packages: prints the packages that need the complete build, for all of their tests or for some.
complete_packages() {
    go list -e -find ./... | grep -E -e "$heavy_packages" -e '/internal/cmd/app$' -e '/test/(faults|releases|scripts)$'
}
