"""The handout's conditions that depend on the edition."""

_SHOP_RULES = {"disks": 5, "averaged": 6}  # the first edition of each


def shop_rules(edition: int) -> set[str]:
    """Returns the handout's shop-related conditions that are true for an edition."""
    return {name for name, first in _SHOP_RULES.items() if edition >= first}
