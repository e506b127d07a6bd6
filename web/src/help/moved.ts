/** Where former pages and sections are now. */
export const MOVED = new Map([
  ['access', 'operators/access'],
  ['agent', 'plants/agent'],
  ['api', 'programmers/api'],
  ['billing', 'operators/billing'],
  ['billing#amendments', 'how-it-works/money#amendments'],
  ['billing#charges', 'how-it-works/money#charges'],
  ['billing#commercial-rules', 'how-it-works/money#commercial-rules'],
  ['billing#disputes', 'how-it-works/money#disputes'],
  ['billing#fixed-prices', 'how-it-works/money#fixed-prices'],
  ['billing#price-lines', 'how-it-works/money#price-lines'],
  ['billing#who-pays', 'how-it-works/money#who-pays'],
  ['buyer', 'buyers/guide'],
  ['buyer#ask-for-times-or-repeat-a-part', 'buyers/guide#ask-plants-for-prices'],
  ['buyer#book-a-part', 'buyers/guide#buy-parts'],
  ['buyer#buy-several-parts', 'buyers/guide#buy-parts'],
  ['capacity', 'plants/capacity'],
  ['cli', 'programmers/cli'],
  ['concepts', 'how-it-works/concepts'],
  ['containers', 'operators/containers'],
  ['email', 'operators/email'],
  ['fulfilment', 'how-it-works/fulfilment'],
  ['guarantees', 'how-it-works/guarantees'],
  ['hourly', 'buyers/hourly'],
  ['inspect', 'buyers/inspect'],
  ['install', 'operators/install'],
  ['learning', 'how-it-works/learning'],
  ['money', 'how-it-works/money'],
  ['monitoring', 'operators/monitoring'],
  ['operator', 'operators/servers'],
  ['operator-guide', 'operators/guide'],
  ['orders', 'buyers/orders'],
  ['outcomes', 'how-it-works/outcomes'],
  ['overtime', 'plants/overtime'],
  ['own-work', 'plants/own-work'],
  ['own-work-guide', 'plants/own-work-guide'],
  ['parts', 'buyers/purchases'],
  ['plant', 'plants/guide'],
  ['promises', 'how-it-works/promises'],
  ['purchases', 'buyers/purchases'],
  ['quickstart-agent', 'plants/quickstart-agent'],
  ['quickstart-booking', 'programmers/quickstart-booking'],
  ['quickstart-load', 'programmers/quickstart-load'],
  ['quotations', 'buyers/purchases'],
  ['solver', 'how-it-works/solver'],
  ['spreadsheets', 'plants/spreadsheets'],
  ['supplies', 'buyers/supplies'],
  ['walkthrough', 'buyers/walkthrough'],
  ['webhooks', 'operators/webhooks'],
]);

/** The present page and anchor of a former address. `hash` is empty or starts with `#`. */
export function movedTo(page: string, hash: string): { page: string; hash: string } | undefined {
  const section = MOVED.get(page + hash);
  const target = section ?? MOVED.get(page);
  if (!target) return undefined;

  const [path = '', anchor] = target.split('#');
  if (!section) return { page: path, hash };
  return { page: path, hash: anchor ? `#${anchor}` : '' };
}
