package remote

import "context"

// InvokeOpen implements [harness.OpenClient]. It returns [harness.ErrNotOpen] if the remote client does not.
func (c *client) InvokeOpen(ctx context.Context, key, input string) (string, error) {
	a, err := c.call(ctx, &request{Do: invokeOpen, Key: key, Value: input})
	if err != nil {
		return "", err
	}
	return a.Text, nil
}
