// Package unprivileged runs tests without root, also in a suite that root runs.
package unprivileged
