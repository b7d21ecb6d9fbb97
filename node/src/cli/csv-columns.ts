// The names by which a CSV file's header marks its columns. A name with another unit than TIME marks no amount.
// An accented letter is a wildcard, because a file in a Windows code page loses it.

const OWNER =
  "wallet|receiver|receiving|recipient'?s?|destination|payee|payout|to|time|timecoin|ziel|empf.e?nger";
const ADDRESS = "address|addr|adresse|adres|adress|direcci.n|indirizzo|endere.o";
const PERSON =
  "to|receiver|recipient|payee|destination|wallet|empf.e?nger|destinataire|destinat.rio|ontvanger";
const AMOUNT =
  "(?:payout |payment )?amount|quantity|betrag|menge|montant|importe|monto|cantidad|importo|valor|quantia|bedrag|belopp|bel.b";

const ADDRESS_NAME = new RegExp(
  `^(?:(?:(?:${OWNER}) ?){0,2}(?:${ADDRESS})(?: (?:du |de |del |da )?(?:wallet|portefeuille|billetera|carteira))?|${PERSON})$`,
);
const AMOUNT_NAME = new RegExp(`^(?:time )?(?:${AMOUNT})(?: ?(?:in |en )?time)?$`);
/** Beside further columns, these may be a value in another currency. */
const VAGUE_AMOUNT_NAME = /^(?:value|sum|summe|wert)(?: (?:in )?time)?$/;
/** These win over the other names. */
const PLAIN_NAME = /^(?:address|to|receiver|recipient|amount ?(?:time)?)$/;
const NUMBER_NAME = /(?:\b(?:no|ref|order|invoice|year)|id|nr|number|nummer)$|#/;
const UNIT_NAME =
  /currenc|denom|w.e?hrung|einheit|devise|monnaie|moneda|divisa|valuta|moeda|\b(?:ccy|curr?|asset|coin|token|symbol|ticker|unit.?|unidade?|eenheid)(?: |$)/;
/** As in "Unit price". */
const FIGURE_NAME = /\b(?:price|cost|rate|amount|value|balance)$/;
const OTHER_UNIT =
  /^(?:\p{Sc}|sats|satoshis?|cents|euros?|dollars?|eur|usd[tc]?|gbp|chf|jpy|cny|inr|cad|aud|brl|mxn|sek|nok|dkk|pln|btc|eth)$/iu;

/** In lower case, with single spaces for punctuation. */
const nameOf = (cell: string): string =>
  cell
    .normalize("NFKC")
    .toLowerCase()
    .replace(/[\s_()[\]:*.-]+/g, " ")
    .trim();

export interface Columns {
  /** The indexes of the columns that may have the addresses. */
  readonly address: readonly number[];
  readonly amount: readonly number[];
}

/** Undefined if the row is no header. */
export function columnsOf(cells: readonly string[]): Columns | undefined {
  const names = cells.map(nameOf);
  const like = (name: RegExp) => names.flatMap((each, at) => (name.test(each) ? [at] : []));
  const isPair = names.filter((name) => name !== "").length === 2;
  const address = like(ADDRESS_NAME);
  const amount = [...like(AMOUNT_NAME), ...(isPair ? like(VAGUE_AMOUNT_NAME) : [])];
  return address.length > 0 && amount.length > 0 ? { address, amount } : undefined;
}

/** Whether it is one of the English names that the guide's examples use. */
export const isPlainName = (cell: string): boolean => PLAIN_NAME.test(nameOf(cell));

/** Whether a column of this name is meant for numbers, such as those of invoices. */
export const namesNumbers = (cell: string): boolean => NUMBER_NAME.test(nameOf(cell));

/** Whether a column of this name holds addresses. */
export const namesAddress = (cell: string): boolean => ADDRESS_NAME.test(nameOf(cell));

/** Whether a column of this name states the currency or unit of the amounts. */
export function namesUnit(cell: string): boolean {
  const name = nameOf(cell.replace(/([a-z])([A-Z])/g, "$1 $2"));
  return UNIT_NAME.test(name) && !FIGURE_NAME.test(name);
}

/** Whether a word is a common currency or unit other than TIME. */
export const isOtherUnit = (word: string): boolean => OTHER_UNIT.test(word);
