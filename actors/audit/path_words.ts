/** Words that are common in the paths of receivers, and so are no part of a token. A missing one only hides more. */

const WORDS: ReadonlySet<string> = new Set(
  `account action activity admin after alert analytic another api app application asp aspx audit automation backend backup
  before billing booking broken calendar callback cancelled catch change channel charge chat checkout client collect commerce
  connect connector consumer contact create crm custom customer dashboard data default delete deliveries delivery demo deploy
  destination dev development different dispatch document domain email endpoint erp error event example export external
  fail failure fallback first forward fulfillment function gateway handle handler health hook html http import inbound inbox
  incoming index ingest ingestion integration internal inventory invoice invoke job json legacy listen listener live location
  mail main manual marketing member merchant message missing monitor move new notification notify oauth old openid operation
  order organization original other outbound paid partner path payment php pipeline platform plugin post preview primary
  private process processor prod product production project protocol provider public purchase pylota queue realm receive
  receiver redirect refund relay replace report request resource rest route sandbox second secondary server service setting
  shipment shipping shop staging status store stream subscriber subscription support sync system target team temporary tenant
  test ticket tracking transaction transfer trigger update url user version warehouse web webhook worker workflow workspace
  wrong`.split(/\s+/),
);

/** Also with a regular ending, as in `orders` or `created`. */
export function isCommonWord(text: string): boolean {
  const word = text.toLowerCase().replace(/\d$/, "");
  return [word, word.replace(/[sd]$/, ""), word.replace(/(e[sd]|ing)$/, "")].some((one) => WORDS.has(one));
}
