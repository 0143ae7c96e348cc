/** Tells the words and names in the paths of receivers from random letters. Pure. */

/** Words that are common in such paths. A missing one only hides more. */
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

/**
 * A bigram model of English, counted over the vocabulary of the manual. The nth group is for the nth letter, and its
 * digits say how surprising each of a to z is after that letter, in bits.
 */
const BITS: readonly string[] = `65445758496353659343567869 38662877479386369445499969
  38573883594476279453589979 47652868388566479436578969 47435668699453657334766579
  38773488298476379455498869 48772854399564479345499888 37762887399666379454598969
  56444558697452359543759797 38752888499786379636366999 57661676389574569635579979
  37652778397376369645568959 35762888399656439646599989 48433638487675479633668979
  56555658596442559344455779 38763866498476349344599869 68575888699386679655199999
  38652768396655379544667959 48472774496566458632487969 37562774399576469435597959
  54554758599443649333799989 38671888399786479666799989 38663884399584379446797999
  48373686397766629663799969 56563888599444429634795997 38771888399486379656799956`.split(/\s+/);

/** Whether lower-case letters follow each other as in a name, such as `tallyport`. Longer ones must be more regular. */
export function readsAsName(word: string): boolean {
  if (!/^[a-z]{3,}$/.test(word) || /^[a-f]+$/.test(word)) return false;
  const letters = Array.from(word, (letter) => letter.charCodeAt(0) - "a".charCodeAt(0)),
    pairs = word.length - 1;
  const bits = letters.slice(1).reduce((sum, letter, i) => sum + Number(BITS[letters[i]!]![letter]), 0);
  return bits <= Math.min(4.75 * pairs, 3 * pairs + 13);
}
