// The changes of scene.ts, with a client that oapi-codegen generated from /openapi.json.
package main

import (
	"context"
	"net/http"
	"os"

	api "example.com/shop/pylota"
)

func main() {
	hooks, _ := api.NewClient(os.Getenv("PYLOTA_URL"), api.WithRequestEditorFn(
		func(_ context.Context, request *http.Request) error {
			request.Header.Set("Authorization", "Bearer "+os.Getenv("PYLOTA_KEY"))
			return nil
		}))
	ctx, changed, loaded := context.Background(), new("Changed"), os.Getenv("ENDPOINT")
	hooks.PatchPartnersByPartnerId(ctx, os.Getenv("PARTNER"), api.PatchPartnersByPartnerIdJSONRequestBody{Name: changed})
	hooks.PatchTenantsByTenantId(ctx, "loaded", api.PatchTenantsByTenantIdJSONRequestBody{Name: changed})
	hooks.PatchWebhooksByWebhookId(ctx, loaded, api.PatchWebhooksByWebhookIdJSONRequestBody{Description: changed})
	hooks.PatchEventTypesByName(ctx, "loaded.shared", api.PatchEventTypesByNameJSONRequestBody{Description: changed})
	hooks.PatchTenantsByTenantIdEventTypesByName(ctx, "loaded", "loaded.own",
		api.PatchTenantsByTenantIdEventTypesByNameJSONRequestBody{Description: changed})
	hooks.PatchWebhooksByWebhookIdRecoveriesByRecoveryId(ctx, os.Getenv("RECOVERING"), os.Getenv("RECOVERY"),
		api.PatchWebhooksByWebhookIdRecoveriesByRecoveryIdJSONRequestBody{State: "cancelled"})
}
