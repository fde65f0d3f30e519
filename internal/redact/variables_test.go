package redact

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestSecretVariablesAreMaskedInAnyText(t *testing.T) {
	for _, c := range []struct{ name, value, secret string }{
		{"API_TOKEN", "madeupStaple", ""}, {"DB_PASS", `madeup "<horse>" & é`, ""}, {"db_pw", "madeup", ""},
		{"STRIPE", "madeup_a1B2c3D4e5F6", ""}, {"GITHUB_PAT", "madeup_a1B2c3D4e5F6", ""}, {"AWS_KEY", "/madeup/Key", ""},
		{"DATABASE_URL", "postgres://app:madeup%40x@db/shop", "madeup@x"},
		{"DSN", "host=db password='madeup pin'", "madeup pin"},
		{"TLS_KEY", "madeupFirstLine\nmadeupSecondLine\n", "madeupSecondLine"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(c.name, c.value)
			secret := c.secret
			if secret == "" {
				secret = c.value
			}
			forms := []string{secret, fmt.Sprintf("%q", secret), url.QueryEscape(secret), fmt.Sprintf("%.9s...", secret)}
			rapid.Check(t, func(t *rapid.T) {
				around := rapid.StringMatching(`[a-lA-Z0-9 =:"'\\\n*]{0,6}`)
				text := around.Draw(t, "before") + rapid.SampledFrom(forms).Draw(t, "form") + around.Draw(t, "after")
				for _, got := range []string{Variables(text), Text(text), Value([]string{text})[0]} {
					if strings.Contains(got, "madeup") {
						t.Errorf("%q became %q", text, got)
					}
				}
			})
		})
	}
}

func TestOtherVariablesStayReadable(t *testing.T) {
	for name, value := range map[string]string{
		"USE_AUTH": "true", "AUTH": "1", "SIGN": "off", "SECRET_KEY": "test", "TOKEN_TTL": "3600s", "AUTH_MODE": "oauth2",
		"GOPRIVATE": "example.com/team", "GIT_AUTHOR_NAME": "Ann Other", "KEY_FILE": "redact.go", "OLDPWD": t.TempDir(),
		"GITHUB_SHA": "3f9a0c1e77b23f9a0c1e77b23f9a0c1e77b23f9a", "GYRE_SEED": "0x3f9a0c1e77b23f9a", "REGION": "eu-west-1",
		"ONLY": "TestRetryBackoffAfterCrash", "DATABASE_URL": "postgres://db/shop",
	} {
		t.Setenv(name, value)
		if got := Variables("it is " + value); got != "it is "+value {
			t.Errorf("with %s=%s: %s", name, value, got)
		}
	}
}

func TestShortAndOverlappingSecrets(t *testing.T) {
	t.Setenv("PIN", "4821")
	t.Setenv("A_KEY", "abcdefgh12")
	t.Setenv("B_KEY", "gh12ijklmn")
	t.Setenv("C_KEY", "known")
	for text, want := range map[string]string{
		"pin4821, seed 148215": "pin***, seed 148215",
		"<abcdefgh12ijklmn>":   "<***>",
		`unknown, "\nknown"`:   `unknown, "\n***"`,
	} {
		if got := Variables(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	type state string
	if got := Value(state("known")); got != "known" {
		t.Errorf("a state has become %s", got)
	}
}
