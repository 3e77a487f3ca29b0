#!/bin/sh
# Builds the state named by $1 in the current clone, using the released binary $RELEASE. It runs only while recording.
set -eu
environments=deployment/environments

document() { # FILE API KIND NAME SPEC
	mkdir -p "$(dirname "$1")"
	printf 'apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: %s\n' "$2" "$3" "$4" "$5" >"$1"
}
spec() { echo "{source: {path: m}, terraform: {backend: {path: $1}, variables: {v: $2}, observeOutputs: [v]}}"; }
unit() { document "$environments/$1/units/$2.yaml" unit.gitopsctr.io/v1 Terraform "$2" "$(spec "$1-$2" "$3")"; }
push() { git add --all && git commit --quiet --message=change && git push --quiet origin HEAD:main; }
deploy() { push && "$RELEASE" converge --environment dev --authored --source-revision HEAD --yes; }
reconcile() { # ENVIRONMENT: converges without documents
	"$RELEASE" converge --environment "$1" --authored=false --yes
}

format=yaml gate=none
case $1 in
json) format=json ;;
gated*) gate=pullRequest ;;
esac
document gitopsctr.yaml gitopsctr.io/v1 Project lab "{writeFormat: $format, effectLease: {store: {branch: {ref: gitopsctr/leases}}}}"
document $environments/dev/environment.yaml gitopsctr.io/v1 Environment dev '{}'
document $environments/prod/environment.yaml gitopsctr.io/v1 Environment prod "{changeGate: $gate, promotion: {allowedSources: [dev]}}"
mkdir m
printf 'terraform {\n  backend "consul" {}\n}\nvariable "v" {}\noutput "v" { value = var.v }\n' >m/main.tf
unit dev a one
unit dev b '{fromReceipt: {unit: a, pointer: /outputs/v}}'
unit prod a '{fromPromotion: {}}'
deploy
first=$("$RELEASE" resolve-desired --environment dev)

case $1 in
pushed)
	unit dev a two
	push
	;;
ready)
	unit dev a two
	push
	"$RELEASE" apply --environment dev --authored --source-revision HEAD
	;;
planned)
	unit dev b two
	push
	"$RELEASE" plan --environment dev --source-revision HEAD --out ../plan.json
	;;
failed | recovered)
	unit dev a two
	touch "$LAB/fail"
	if deploy; then exit 1; fi
	rm "$LAB/fail"
	unit dev a one
	if [ "$1" = failed ]; then push; else deploy; fi
	;;
waiting)
	unit dev c '{fromReceipt: {unit: later, pointer: /outputs/v}}'
	deploy
	;;
deleting)
	rm $environments/dev/units/b.yaml
	push
	uid=$("$RELEASE" get unit b --environment dev -o yaml | sed -n 's/^ *uid: //p')
	"$RELEASE" delete unit --environment dev --name b --uid "$uid"
	;;
promoted | gated)
	"$RELEASE" promote --from-environment dev --to-environment prod --authored
	[ "$1" = gated ] || reconcile prod
	;;
rolledback | lifted)
	unit dev a two
	deploy
	"$RELEASE" rollback --environment dev --to-desired-revision "$first" --reason bad
	reconcile dev
	[ "$1" = rolledback ] || "$RELEASE" lift-hold --environment dev
	;;
gatedrollback)
	unit dev a two
	deploy
	document $environments/dev/environment.yaml gitopsctr.io/v1 Environment dev '{changeGate: pullRequest}'
	push
	"$RELEASE" rollback --environment dev --to-desired-revision "$first" --reason bad --candidate-ref rollback
	git fetch --quiet
	merge=$(git commit-tree -m 'Merge pull request' -p origin/gitopsctr/desired/dev -p origin/rollback 'origin/rollback^{tree}')
	git push --quiet origin "$merge:refs/heads/gitopsctr/desired/dev" :rollback
	reconcile dev
	;;
cluster) # in the namespace $NS: web was first deployed by kubectl, and shop, which reads from Unit a, by Helm
	object() { printf 'apiVersion: %s\nkind: %s\nmetadata: {namespace: %s, name: %s}\n%s\n' "$1" "$2" "$NS" "$3" "$4"; }
	deployment() { # NAME FIELDS
		object apps/v1 Deployment "$1" "spec: {selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: 'example.test/app:1'}]}}, $2}"
	}
	manifests() { # NAME MATERIALIZE: it waits for no workload, because the cluster has no nodes
		document "$environments/dev/units/$1.yaml" unit.gitopsctr.io/v1 KubernetesManifests "$1" \
			"{source: {path: $1}, materialize: {$2}, delivery: {mode: direct, kubeContext: admin, prune: true, waitForWorkloads: false}}"
	}
	document $environments/dev/environment.yaml gitopsctr.io/v1 Environment dev '{policy: {adoption: allow}}'
	mkdir -p web shop/templates
	deployment web '' >web/web.yaml
	object v1 ConfigMap obsolete 'data: {a: b}' >web/obsolete.yaml
	object v1 Secret example 'stringData: {a: placeholder}' >web/secret.yaml
	printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' >shop/Chart.yaml
	deployment shop '' >shop/templates/shop.yaml
	object v1 ConfigMap settings 'data: {v: "{{ .Values.v }}"}' >shop/templates/settings.yaml
	object v1 ConfigMap 'hook, annotations: {helm.sh/hook: post-install}' 'data: {a: b}' >shop/templates/hook.yaml
	kubectl create namespace "$NS"
	deployment web 'replicas: 5' | kubectl apply --filename -
	helm install shop ./shop --namespace "$NS" --set v=one --server-side=false
	manifests web 'type: plain, allowSecrets: true'
	manifests shop "type: helm, releaseName: shop, namespace: $NS, values: {v: {fromReceipt: {unit: a, pointer: /outputs/v}}}"
	deploy
	"$RELEASE" verify --environment dev
	;;
stack)
	sibling='unit: db, pointer: /outputs/v' kind='apiVersion: unit.gitopsctr.io/v1, kind: Terraform'
	app=$(spec app "{fromReceipt: {$sibling, dryFallback: {fromReceipt: {$sibling}}}}")
	document deployment/stack-templates/t.yaml gitopsctr.io/v1 StackTemplate t \
		"{parameters: [], unitTemplates: {db: {$kind, spec: $(spec db one)}, app: {$kind, spec: $app}}}"
	document $environments/dev/stacks/s.yaml gitopsctr.io/v1 Stack s '{template: t, parameters: {}}'
	deploy
	;;
esac
