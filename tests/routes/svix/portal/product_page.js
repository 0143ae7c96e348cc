// A product's settings page, built from svix-react. `show(view, props)` renders one of its views in strict mode.
import { createElement as h, StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { AppPortal, SvixProvider, useEndpoints, useNewEndpoint } from "svix-react";

function Endpoints() {
  const endpoints = useEndpoints(), form = useNewEndpoint();
  const create = async () => {
    const { error } = await form.createEndpoint();
    if (error) throw error;
    await endpoints.reload();
  };
  if (endpoints.error) throw endpoints.error;
  return h(
    "main",
    null,
    h("ul", null, endpoints.data?.map(({ id, url }) => h("li", { key: id }, url))),
    h("input", { value: form.url.value, onChange: ({ target }) => form.url.setValue(target.value) }),
    h("button", { onClick: create }, "Add"),
  );
}

const VIEWS = {
  endpoints: ({ serverUrl, ...props }) => h(SvixProvider, { ...props, options: { serverUrl } }, h(Endpoints)),
  portal: (props) => h(AppPortal, props),
};

const root = createRoot(document.getElementById("root"));
globalThis.show = (view, props) => root.render(h(StrictMode, null, VIEWS[view](props)));
