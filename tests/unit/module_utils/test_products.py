import pytest

from ansible_collections.egi.secrets.plugins.module_utils import products


def test_an_unknown_product_is_refused_with_the_known_names() -> None:
    with pytest.raises(products.UnknownProductError, match=r"'consul'.*openbao or vault"):
        products.product_named("consul")


@pytest.mark.parametrize("name", ["openbao", "vault"])
def test_a_product_profile_has_all_fields_of_the_product(name: str) -> None:
    profile = products.product_profile(name)

    assert profile["unit"] == f"{name}.service"
    assert set(products.Product.__dataclass_fields__) < set(profile)


def test_both_products_have_the_same_paths_and_endpoints() -> None:
    assert products.OPENBAO.paths.keys() == products.VAULT.paths.keys()
    assert products.OPENBAO.api.keys() == products.VAULT.api.keys()
