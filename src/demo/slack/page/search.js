/* External selects. */
import { button, element } from "./dom.js";
import { optionText, plainText } from "./mrkdwn.js";

/** The options picked so far, by value, so that a choice can be restored when its modal is re-rendered. */
const known = new Map();

/** A field that requests options from the app while the person types. */
export function searchNode(part, context, onPick = () => {}) {
  let picked = part.initial_option;
  const field = element("input", "");
  field.placeholder = part.placeholder?.text ?? "Type to search…";
  field.autocomplete = "off";
  const chips = element("span", "chips");
  const list = element("div", "search-options");
  list.hidden = true;
  const show = () => {
    const clear = () => {
      picked = undefined;
      show();
    };
    chips.replaceChildren(...(picked ? [button("chip", [plainText(picked.text.text), " ×"], clear)] : []));
    field.hidden = picked !== undefined;
  };
  const search = async () => {
    if (field.value.length < (part.min_query_length ?? 3)) return;
    const options = await context.suggest(part, field.value);
    list.hidden = false;
    list.replaceChildren(...(options.length === 0 ? [element("span", "hint", "No results")] : []));
    for (const option of options)
      list.append(
        button("menu-item", optionText(option), () => {
          picked = option;
          known.set(option.value, option);
          field.value = "";
          list.hidden = true;
          show();
          onPick(option.value);
        }),
      );
  };
  field.addEventListener("input", () => void search());
  field.addEventListener("focus", () => void search());
  const node = element("div", "search", chips, field, list);
  node.readValue = () => picked?.value ?? "";
  node.setValue = (value) => {
    picked = known.get(value) ?? picked;
    show();
  };
  show();
  return node;
}
