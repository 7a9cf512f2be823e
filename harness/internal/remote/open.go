package remote

import "context"

// InvokeOpen implements [harness.OpenClient]. Whether the client over there is one shows
// in the answer.
func (c *client) InvokeOpen(ctx context.Context, key, input string) (string, error) {
	a, err := c.call(ctx, &request{Do: invokeOpen, Key: key, Value: input})
	if err != nil {
		return "", err
	}
	return a.Text, nil
}
