import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pylota.ApiClient;
import pylota.api.*;
import pylota.model.*;

/** The life cycle of scene.ts, for each library of openapi-generator. The test writes the class Library. */
public class LifeCycle {
  static final ApiClient client = Library.connect(System.getenv("PYLOTA_URL"), System.getenv("PYLOTA_KEY"));
  static final TenantsApi tenants = new TenantsApi(client);
  static final EndpointsApi endpoints = new EndpointsApi(client);
  static final EventTypesApi types = new EventTypesApi(client);
  static final EventsApi events = new EventsApi(client);
  static final AttemptsApi attempts = new AttemptsApi(client);
  static final RecoveriesApi recoveries = new RecoveriesApi(client);

  static void equal(Object got, Object want) {
    if (!Objects.equals(got, want)) throw new AssertionError("got " + got + ", want " + want);
  }

  public static void main(String[] args) throws Exception {
    patch(System.getenv("ENDPOINT"));
    String tenant = tenants.createTenant(new TenantCreate().slug("shop").name("Shop"), null).getId();
    types.putEventType("order.paid", new EventTypePut().schema(Map.of("type", "object")));
    var wanted = new EndpointCreate().url(System.getenv("RECEIVER")).events(List.of("order.paid"));
    String plain = endpoints.createEndpoint(tenant, wanted, "plain").getId();
    equal(endpoints.createEndpoint(tenant, wanted, "plain").getSecret(), null);
    endpoints.deleteEndpoint(plain);
    wanted.secret(System.getenv("SECRET")).auth(new AuthInput().type(AuthInput.TypeEnum.BEARER).token("receiver-token"));
    String id = endpoints.createEndpoint(tenant, wanted, null).getId();
    operate(id, deliver(tenant, id));
    manage(tenant);
    equal(tenants.deleteTenant(tenant).getTenantId(), tenant);
    System.exit(0);
  }

  static void patch(String loaded) throws Exception {
    new PartnersApi(client).updatePartner(System.getenv("PARTNER"), new PartnerUpdate().name("Changed"));
    tenants.updateTenant("loaded", new TenantUpdate().name("Changed"));
    tenants.updateTenant("loaded", new TenantUpdate().policy(new PolicyInput().keepAnswers(false)));
    endpoints.updateEndpoint(loaded, new EndpointUpdate().description("Changed"));
    endpoints.updateEndpoint(loaded, new EndpointUpdate().auth(new AuthInput().type(AuthInput.TypeEnum.OAUTH2).clientSecret("new")));
    types.updateEventType("loaded.shared", new EventTypeUpdate().description("Changed"));
    types.updateEventTypeForTenant("loaded", "loaded.own", new EventTypeUpdate().description("Changed"));
    recoveries.updateRecovery(System.getenv("RECOVERING"), System.getenv("RECOVERY"), new RecoveryUpdate().state(RecoveryUpdate.StateEnum.CANCELLED));
  }

  static String deliver(String tenant, String id) throws Exception {
    var event = new EventCreate().tenant(tenant).type("order.paid").data(Library.DATA);
    String sent = events.sendEvent(event, "once").getEvent().getId();
    equal(events.sendEvent(event, "once").getEvent().getId(), sent);
    equal(events.getEvent(sent).getType(), "order.paid");

    List<Attempt> listed = List.of();
    var began = OffsetDateTime.now(java.time.ZoneOffset.ofHours(2));
    while (listed.isEmpty() && OffsetDateTime.now().isBefore(began.plusMinutes(1))) {
      Thread.sleep(100);
      listed = attempts.listAttempts(id, 10, null, null, null, null, began.minusHours(1), null).getData();
    }
    equal(attempts.getAttempt(id, listed.get(0).getId()).getStatus(), "succeeded");
    equal(attempts.exportAttempts(id, null, null, null, null, null, null, null).contains(sent), true);
    equal(events.getEventTrace(sent).getEvent().getId(), sent);
    var found = events.searchEvents(null, null, sent, null, null, null, null, null, null, null, null, tenant, null);
    equal(found.getData().get(0).getId(), sent);

    var unknown = new EventCreate().tenant(tenant).type("no.such").data(1);
    var batch = events.sendEvents(new SendEventsRequest().events(List.of(event, unknown)), null).getData();
    equal(batch.get(0).getError(), null);
    equal(batch.get(1).getError().getMessage().contains("no.such"), true);
    return sent;
  }

  static void operate(String id, String sent) throws Exception {
    equal(endpoints.replayEvents(id, new ReplayEventsRequest().eventIds(List.of(sent)), null).getQueued(), 1L);
    equal(recoveries.createRecovery(id, null, new RecoveryCreate().dryRun(true)).getCount(), 0L);
    equal(recoveries.createRecovery(id, null, new RecoveryCreate()).getWebhookId(), id);
    endpoints.cancelDeliveries(id, null, new CancelDeliveriesRequest());
    equal(endpoints.retryEndpointNow(id, null).getWebhookId(), id);
    equal(endpoints.testEndpoint(id, null, null).getStatus(), "succeeded");
    equal(endpoints.rotateEndpointSecret(id, null, null).getSecret().startsWith("whsec_"), true);
    equal(endpoints.updateEndpoint(id, new EndpointUpdate().auth(null)).getAuth() == null, Library.SENDS_NULL);
    equal(endpoints.listEndpointHistory(id, null, null).getData().isEmpty(), false);
  }

  static void manage(String tenant) throws Exception {
    var link = new PortalLinkCreate().mode(PortalLinkCreate.ModeEnum.values()[0]).actor(new PortalLinkCreateActor().id("7"));
    equal(new PortalLinksApi(client).createPortalLink(tenant, link, null).getUrl().startsWith("http"), true);
    var key = new ApiKeyCreate().name("Reader").level(ApiKeyCreate.LevelEnum.PLATFORM).role(ApiKeyCreate.RoleEnum.VIEWER);
    equal(new ApiKeysApi(client).createApiKey(key, null).getRole(), "viewer");
    equal(new BrandingApi(client).putBranding(new BrandingPut().name("Shop")).getName(), "Shop");
    equal(types.listEventTypes(null, null, true).getData().size(), 2);
    equal(new DeadLettersApi(client).listDeadLetters(null, null).getData(), List.of());
    equal(new ServiceApi(client).getReadiness().getStatus(), "ready");
  }
}
