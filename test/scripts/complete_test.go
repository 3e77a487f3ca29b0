//go:build !light

package scripts

const isLight = false
