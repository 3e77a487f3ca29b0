# The steps and checks of the scenarios that have a cluster, in addition to those of steps.sh. $NS is their namespace.

document() { # FILE API KIND NAME SPEC
	mkdir -p "$(dirname "$1")"
	printf 'apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: %s\n' "$2" "$3" "$4" "$5" >"$1"
}
unit() { # ENVIRONMENT NAME KIND SPEC
	document "$environments/$1/units/$2.yaml" unit.gitopsctr.io/v1 "$3" "$2" "$4"
}
config_map() { # NAME VALUE
	echo "{apiVersion: v1, kind: ConfigMap, metadata: {namespace: $NS, name: $1}, data: {v: '$2'}}"
}
install_shop() { # writes the chart shop, and installs it with Helm in a new namespace
	mkdir -p shop/templates
	printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' >shop/Chart.yaml
	config_map shop '{{ .Values.v }}' >shop/templates/shop.yaml
	kubectl create namespace "$NS"
	helm install shop ./shop --namespace "$NS" --set v=running
}
has_value() { # CONFIGMAP VALUE
	[ "$(kubectl get configmap "$1" --namespace "$NS" --output 'jsonpath={.data.v}')" = "$2" ] || fail "$1 does not have the value $2"
}
