import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.svix.Svix;
import com.svix.SvixOptions;
import com.svix.Webhook;
import com.svix.exceptions.ApiException;
import com.svix.models.MessageIn;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.*;

/** Calls Svix's Java SDK as ../driver.ts describes. */
public class Driver {
    static final ObjectMapper JSON = com.svix.Utils.getObjectMapper();

    static Method methodOf(Class<?> owner, String name, int parameters) {
        return Arrays.stream(owner.getMethods())
            .filter(method -> method.getName().equalsIgnoreCase(name) && method.getParameterCount() == parameters)
            .findAny().orElse(null);
    }

    static Object modelOf(JsonNode value, Class<?> type) throws Exception {
        if (type != MessageIn.class) return JSON.treeToValue(value, type);
        return new MessageIn().eventType(value.get("eventType").asText()).payload(value.get("payload").toString());
    }

    static Map<String, Object> call(Svix client, JsonNode line) throws Exception {
        if (line.get(0).asText().equals("webhook")) {
            Map<String, List<String>> headers = new HashMap<>();
            line.get(4).fieldNames().forEachRemaining(name -> headers.put(name, List.of(line.get(4).get(name).asText())));
            new Webhook(line.get(2).asText()).verify(line.get(3).asText(), headers);
            return Map.of();
        }
        Object[] args = new Object[line.size() - 2];
        Method resource = methodOf(Svix.class, "get" + line.get(0).asText(), 0);
        Method method = resource == null ? null : methodOf(resource.getReturnType(), line.get(1).asText(), args.length);
        if (method == null) return Map.of("missing", true);
        for (int i = 0; i < args.length; i++) args[i] = modelOf(line.get(i + 2), method.getParameterTypes()[i]);
        return Collections.singletonMap("result", method.invoke(resource.invoke(client), args));
    }

    public static void main(String[] args) throws Exception {
        SvixOptions options = new SvixOptions();
        options.setServerUrl(Objects.requireNonNull(System.getenv("SVIX_SERVER_URL")));
        Svix client = new Svix(System.getenv("SVIX_TOKEN"), options);
        for (Scanner input = new Scanner(System.in); input.hasNextLine();) {
            Map<String, Object> reply;
            try {
                reply = call(client, JSON.readTree(input.nextLine()));
            } catch (Exception thrown) {
                Throwable error = thrown instanceof InvocationTargetException ? thrown.getCause() : thrown;
                reply = Map.of("error", error.toString(), "status", error instanceof ApiException api ? api.getCode() : 0);
            }
            System.out.println(JSON.writeValueAsString(reply));
        }
    }
}
